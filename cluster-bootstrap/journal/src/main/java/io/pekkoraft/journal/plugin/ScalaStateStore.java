package io.pekkoraft.journal.plugin;

import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import scala.concurrent.Future;

/**
 * The Scala interface of the durable-state store {@code pekko-raft.journal.state}. Every {@code
 * DurableStateBehavior} uses this interface, even one written in Java.
 */
public class ScalaStateStore<A> implements DurableStateUpdateStore<A> {
  private final StateRequests<A> requests;

  public ScalaStateStore(ExtendedActorSystem system) {
    this.requests = new StateRequests<>(system);
  }

  @Override
  public Future<GetObjectResult<A>> getObject(String persistenceId) {
    return ScalaFutures.of(requests.get(persistenceId).thenApply(found -> found.toScala()));
  }

  @Override
  public Future<Done> upsertObject(String persistenceId, long revision, A value, String tag) {
    return ScalaFutures.of(requests.upsert(persistenceId, revision, value, tag));
  }

  @Override
  @SuppressWarnings("deprecation") // the interface still has it
  public Future<Done> deleteObject(String persistenceId) {
    return ScalaFutures.of(requests.deleteAnyRevision(persistenceId));
  }

  @Override
  public Future<Done> deleteObject(String persistenceId, long revision) {
    return ScalaFutures.of(requests.deleteForEntity(persistenceId, revision));
  }
}
