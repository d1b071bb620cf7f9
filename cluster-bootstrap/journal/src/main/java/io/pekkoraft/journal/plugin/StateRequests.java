package io.pekkoraft.journal.plugin;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.FailingEntities;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.log.Printable;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.jspecify.annotations.Nullable;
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

  private static final Duration REPEAT_AFTER = Duration.ofMillis(500);

  private final ActorSystem<?> system;
  private final Payloads payloads;
  private final Completions completions;

  private final Turns turns;
  private final FailingEntities failing;
  private final FailedDeletions failedDeletions = new FailedDeletions();

  /** The ids whose deletion is being repeated. Their other requests fail meanwhile. */
  private final Set<String> beingDeleted = ConcurrentHashMap.newKeySet();

  StateRequests(ExtendedActorSystem classic) {
    this.system = Adapter.toTyped(classic);
    this.payloads = new Payloads(classic);
    this.completions = Completions.of(system);
    this.failing = FailingEntities.of(system);
    this.turns = new Turns(completions.executor());
  }

  CompletionStage<GetObjectResult<A>> get(String id) {
    return turns
        .send(id, () -> read(clientUnlessDeleting(id), id))
        .handleAsync(
            (found, failure) -> {
              if (failure != null) {
                throw new CompletionException(Completions.cause(failure));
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
        .thenCompose(found ->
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
        .handle((done, failure) -> failure == null || isConflict(Completions.cause(failure)))
        .thenCompose(isReplaced -> {
          if (!isReplaced) {
            return CompletableFuture.completedFuture(Optional.of(state)); // the read still succeeds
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
    return clientUnlessDeleting(id);
  }

  private JournalClient clientUnlessDeleting(String id) {
    if (beingDeleted.contains(id)) {
      throw new JournalRequestException(
          Reason.UNAVAILABLE,
          false,
          "The deletion of '%s' is still waiting for the journal. Try again later.".formatted(id));
    }
    return client(id);
  }

  CompletionStage<Done> deleteAnyRevision(String id) {
    return completions.handOver(turns.take(id, notUsed -> deleteInTurn(id, ANY_REVISION)));
  }

  /**
   * @param revision the stored revision plus one. {@code DurableStateBehavior} passes this value,
   *     although Pekko's Javadoc describes the argument as the stored revision
   */
  CompletionStage<Done> delete(String id, long revision) {
    return tombstone(id, revision, () -> deleteInTurn(id, revision));
  }

  /**
   * Deletes a state for a {@code DurableStateBehavior}, which neither waits for the result nor
   * learns of a failure. It may already have replied that the state is gone. So the deletion is
   * repeated until the journal either stores or refuses it, and a refusal stops the entity. The
   * stage reports only the first attempt.
   *
   * <p>A repetition cannot delete a later state, because the journal compares the revision.
   */
  CompletionStage<Done> deleteForEntity(String id, long revision) {
    return tombstone(
        id,
        revision,
        () ->
            beingDeleted.contains(id)
                ? deleteInTurn(id, revision) // fails, like the id's other requests
                : insist(id, revision, () -> clientForChange(id, revision)));
  }

  /**
   * Starts a deletion, and delays the id's later requests until it has finished. The delay is
   * needed because a {@code DurableStateBehavior} does not wait for its deletion.
   */
  private CompletionStage<Done> tombstone(
      String id, long revision, Supplier<CompletionStage<Done>> deletion) {
    return revision > 0
        ? completions.handOver(turns.take(id, notUsed -> deletion.get()))
        : CompletableFuture.failedFuture(
            new DeleteRevisionException(
                "The revision of a deletion is the stored one plus one, and cannot be "
                    + revision
                    + "."));
  }

  private CompletionStage<Done> deleteInTurn(String id, long revision) {
    return send(id, revision, () -> clientForChange(id, revision))
        .handle((done, failure) -> outcome(id, revision, failure));
  }

  private CompletionStage<Done> insist(String id, long revision, Supplier<JournalClient> client) {
    return send(id, revision, client)
        .handle((done, failure) -> {
          if (failure != null
              && Completions.cause(failure) instanceof JournalRequestException late
              && (late.reason() == Reason.UNAVAILABLE || late.reason() == Reason.OVERLOADED)) {
            repeat(id, revision);
            throw new JournalRequestException(
                late.reason(),
                true,
                "The journal is unavailable or overloaded, so this node goes on deleting '%s'."
                    .formatted(id));
          }
          beingDeleted.remove(id);
          if (failure != null) {
            JournalGroup.of(system).outlived().stopAfterFailedDeletion(id);
          }
          return outcome(id, revision, failure);
        });
  }

  /**
   * Queues the next attempt behind the requests that wait now, so that none of them waits for more
   * than one attempt.
   */
  private void repeat(String id, long revision) {
    if (beingDeleted.add(id)) {
      LOG.warn(
          "The deletion of the durable state '{}' is repeated until the journal answers.",
          Printable.of(id));
    }
    var unused =
        turns.take(
            id,
            notUsed ->
                ClientScheduler.of(system)
                    .sleep(REPEAT_AFTER)
                    .thenCompose(isRunning ->
                        isRunning
                            ? insist(id, revision, () -> client(id))
                            : CompletableFuture.completedFuture(Done.done())));
  }

  private static CompletionStage<Void> send(
      String id, long revision, Supplier<JournalClient> client) {
    return UserCode.call(
        () -> client.get().deleteState(id, revision), CompletableFuture::failedFuture);
  }

  /**
   * Records how a deletion has ended, and throws if it has failed. Also logs the failure, because a
   * {@code DurableStateBehavior} silently ignores it.
   */
  private Done outcome(String id, long revision, @Nullable Throwable failure) {
    if (failure == null) {
      failedDeletions.remove(id, revision);
      return Done.done();
    } else if (revision != ANY_REVISION) {
      failedDeletions.add(id, revision);
    }
    Throwable cause = Completions.cause(failure);
    LOG.warn(
        "The deletion of the durable state '{}' failed: {}", Printable.of(id), cause.toString());
    throw new CompletionException(
        isConflict(cause) ? new DeleteRevisionException(cause.getMessage()) : cause);
  }

  private static boolean isConflict(Throwable cause) {
    return cause instanceof JournalRequestException refused && refused.reason() == Reason.CONFLICT;
  }

  private JournalClient client(String id) {
    return JournalGroup.of(system).clients().of(id);
  }
}
