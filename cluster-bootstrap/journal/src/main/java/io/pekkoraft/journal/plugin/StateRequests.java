package io.pekkoraft.journal.plugin;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.FailingEntities;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.log.Printable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes durable states on behalf of the store's Java and Scala interfaces. The methods
 * never throw. They return a failed stage instead. Thread-safe.
 */
final class StateRequests<A> {
  private static final Logger LOG = LoggerFactory.getLogger(StateRequests.class);

  /** The revision argument that deletes a state regardless of its stored revision. */
  private static final long ANY_REVISION = 0;

  private final ActorSystem<?> system;
  private final Payloads payloads;
  private final Completions completions;

  private final Turns turns;
  private final FailingEntities failing;
  private final FailedDeletions failedDeletions = new FailedDeletions();

  StateRequests(ExtendedActorSystem classic) {
    this.system = Adapter.toTyped(classic);
    this.payloads = new Payloads(classic);
    this.completions = Completions.of(system);
    this.failing = FailingEntities.of(system);
    this.turns = new Turns(completions.executor());
  }

  CompletionStage<GetObjectResult<A>> get(String id) {
    return turns
        .send(id, () -> read(client(id), id))
        .handleAsync(
            (found, failure) -> {
              if (failure != null) {
                throw new CompletionException(ScalaFutures.cause(failure));
              }
              return found.map(this::convert).orElseGet(() -> withoutValue(0));
            },
            completions.executor())
        .thenCompose(completions::handOver);
  }

  private CompletionStage<Optional<EntityState>> read(JournalClient client, String id) {
    JournalGroup.of(system).outlived().noteRecovery(id);
    return client
        .getState(id)
        .thenCompose(
            found ->
                found.isPresent() && failedDeletions.obstructs(id, found.get().revision())
                    ? storeAgain(client, found.get())
                    : CompletableFuture.completedFuture(found));
  }

  /**
   * Stores the same state again with the next revision, and reads it back.
   *
   * <p>After a deletion at revision n has failed, {@link FailedDeletions} refuses every write of
   * revision n + 1, even from a newly recovered instance of the entity. So the read calls this
   * method until the stored revision is n + 1. The new instance then continues with revision n + 2,
   * while the instance whose deletion failed gets a conflict.
   */
  private CompletionStage<Optional<EntityState>> storeAgain(
      JournalClient client, EntityState state) {
    String id = state.persistenceId();
    long revision = state.revision();
    SerializedValue value = state.value();
    CompletionStage<Void> stored =
        value == null
            ? client.deleteState(id, revision + 1)
            : client.upsertState(id, revision + 1, value, state.tag());
    return stored
        .handle((done, failure) -> failure == null || isConflict(ScalaFutures.cause(failure)))
        .thenCompose(
            isReplaced -> {
              if (!isReplaced) {
                return CompletableFuture.completedFuture(
                    Optional.of(state)); // the read still succeeds
              }
              failedDeletions.remove(id, revision);
              return read(client, id);
            });
  }

  /**
   * Deserializes a state. A deleted state keeps its revision, so that the entity can continue with
   * the next one.
   */
  @SuppressWarnings("unchecked") // the caller chooses A, as with every store
  private CompletionStage<GetObjectResult<A>> convert(EntityState state) {
    SerializedValue value = state.value();
    return value == null
        ? withoutValue(state.revision())
        : failing
            .watch(state.persistenceId(), payloads.deserialize(value))
            .thenApply(it -> new GetObjectResult<>(Optional.ofNullable((A) it), state.revision()));
  }

  private CompletionStage<GetObjectResult<A>> withoutValue(long revision) {
    return CompletableFuture.completedFuture(new GetObjectResult<>(Optional.empty(), revision));
  }

  CompletionStage<Done> upsert(String id, long revision, A value, String tag) {
    CompletionStage<Void> stored =
        turns.send(
            id,
            failing.watch(id, payloads.serialize(value)),
            bytes -> clientForChange(id, revision).upsertState(id, revision, bytes, tag));
    return completions.handOver(stored.thenApply(nothing -> Done.done()));
  }

  /** Returns the id's client. Throws if the previous revision was a deletion that failed. */
  private JournalClient clientForChange(String id, long revision) {
    if (failedDeletions.refuses(id, revision)) {
      throw new JournalRequestException(
          Reason.CONFLICT,
          false,
          "The revision %d of '%s' follows a deletion that has failed. Read the state again."
              .formatted(revision, id));
    }
    return client(id);
  }

  CompletionStage<Done> deleteAnyRevision(String id) {
    return tombstone(id, ANY_REVISION);
  }

  /**
   * @param revision the stored revision plus one. {@code DurableStateBehavior} passes this value,
   *     although Pekko's Javadoc describes the argument as the stored revision
   */
  CompletionStage<Done> delete(String id, long revision) {
    return revision > 0
        ? tombstone(id, revision)
        : CompletableFuture.failedFuture(
            new DeleteRevisionException(
                "The revision of a deletion is the stored one plus one, and cannot be "
                    + revision
                    + "."));
  }

  /**
   * Deletes a state, and delays the id's later requests until the deletion has finished. The delay
   * is needed because a {@code DurableStateBehavior} does not wait for its deletion.
   */
  private CompletionStage<Done> tombstone(String id, long revision) {
    return completions.handOver(turns.take(id, notUsed -> deleteInTurn(id, revision)));
  }

  private CompletionStage<Done> deleteInTurn(String id, long revision) {
    CompletionStage<Void> deleted =
        UserCode.call(
            () -> clientForChange(id, revision).deleteState(id, revision),
            CompletableFuture::failedFuture);
    return deleted.handle(
        (done, failure) -> {
          if (failure == null) {
            failedDeletions.remove(id, revision);
            return Done.done();
          } else if (revision != ANY_REVISION) {
            failedDeletions.add(id, revision);
          }
          throw deletionFailed(id, ScalaFutures.cause(failure));
        });
  }

  /**
   * Wraps the failure. Also logs it, because a {@code DurableStateBehavior} silently ignores a
   * failed deletion.
   */
  private static CompletionException deletionFailed(String id, Throwable cause) {
    LOG.warn(
        "The deletion of the durable state '{}' failed: {}", Printable.of(id), cause.toString());
    return new CompletionException(
        isConflict(cause) ? new DeleteRevisionException(cause.getMessage()) : cause);
  }

  private static boolean isConflict(Throwable cause) {
    return cause instanceof JournalRequestException refused && refused.reason() == Reason.CONFLICT;
  }

  private JournalClient client(String id) {
    return JournalGroup.of(system).clients().of(id);
  }
}
