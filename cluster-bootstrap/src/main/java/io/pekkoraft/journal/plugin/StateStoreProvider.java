package io.pekkoraft.journal.plugin;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;

/** Creates the durable-state store {@code pekko-raft.journal.state}. */
public final class StateStoreProvider implements DurableStateStoreProvider {
  private final ExtendedActorSystem system;

  /** Called by Pekko Persistence. */
  public StateStoreProvider(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  public ScalaStateStore<Object> scaladslDurableStateStore() {
    return new ScalaStateStore<>(system);
  }

  @Override
  public JavaStateStore<Object> javadslDurableStateStore() {
    return new JavaStateStore<>(system);
  }
}
