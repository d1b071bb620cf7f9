package io.pekkoraft.journal.plugin;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;

/** The Java interface of the durable-state store {@code pekko-raft.journal.state}. */
public class JavaStateStore<A> implements DurableStateUpdateStore<A> {
  private final StateRequests<A> requests;

  public JavaStateStore(ExtendedActorSystem system) {
    this.requests = new StateRequests<>(system);
  }

  @Override
  public CompletionStage<GetObjectResult<A>> getObject(String persistenceId) {
    return requests.get(persistenceId);
  }

  @Override
  public CompletionStage<Done> upsertObject(
      String persistenceId, long revision, A value, String tag) {
    return requests.upsert(persistenceId, revision, value, tag);
  }

  @Override
  @SuppressWarnings("deprecation") // the interface still has this deprecated method
  public CompletionStage<Done> deleteObject(String persistenceId) {
    return requests.deleteAnyRevision(persistenceId);
  }

  @Override
  public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
    return requests.delete(persistenceId, revision);
  }
}
