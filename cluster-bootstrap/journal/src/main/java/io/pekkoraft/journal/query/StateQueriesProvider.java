package io.pekkoraft.journal.query;

import com.typesafe.config.Config;
import io.pekkoraft.journal.plugin.CopiedSection;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;

/** Creates the durable-state stores. Pekko finds this class in the plug-in's configuration. */
public final class StateQueriesProvider implements DurableStateStoreProvider {
  private final ExtendedActorSystem system;
  private final StateChanges changes;

  public StateQueriesProvider(ExtendedActorSystem system, Config section, String path) {
    CopiedSection.require(system, section, path);
    this.system = system;
    this.changes = new StateChanges(system);
  }

  @Override
  public DurableStateStore<Object> javadslDurableStateStore() {
    return new JavaStateQueries<>(system, changes);
  }

  @Override
  public org.apache.pekko.persistence.state.scaladsl.DurableStateStore<Object>
      scaladslDurableStateStore() {
    return new ScalaStateQueries<>(system, changes);
  }
}
