package io.pekkoraft.journal.client;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads and writes one partition of the replicated journal. It is thread-safe.
 *
 * <p>Every request is retried through elections until its deadline, and takes effect at most once.
 * Every failure, even an invalid argument, is reported as a stage that fails with a {@link
 * JournalRequestException}. Callbacks must not block, because one thread completes all requests of
 * a command. The callbacks of {@link #write} can run on a member's thread, so they must not call
 * the application either.
 *
 * <p>For one persistence id, the calls of {@link #open}, {@link #write} and {@link #deleteTo} take
 * effect in the order in which they were made, each in a round trip of its own. The same holds
 * among the changes of snapshots, and among the changes of durable state. {@link #loadSnapshot} and
 * {@link #getState} wait for the id's pending snapshot changes and state changes, respectively.
 *
 * <p>After the client has switched to a new epoch, it must open or write an id again before it can
 * change that id's snapshots or delete its events.
 */
public interface JournalClient extends AutoCloseable {

  /**
   * Makes this process the only writer of an id, and returns its highest sequence number, or 0. A
   * write that was sent earlier is either reflected in that number or refused. The last open
   * request in the log wins, so a delayed request from another process can take the ownership away
   * again.
   */
  default CompletionStage<Long> open(String persistenceId) {
    return open(persistenceId, Runnable::run);
  }

  /** Like {@link #open(String)}, but batched; see {@link #write(String, long, List, Executor)}. */
  CompletionStage<Long> open(String persistenceId, Executor afterBurst);

  /**
   * Stores all of the events or none. Their sequence numbers have to grow, and may have gaps.
   *
   * @param follows the number that the caller expects to be the id's highest stored sequence
   *     number. It is not checked for an id that never had events
   */
  default CompletionStage<Void> write(
      String persistenceId, long follows, List<EntityEvent> events) {
    return write(persistenceId, follows, events, Runnable::run);
  }

  /**
   * Like {@link #write(String, long, List)}, for a caller that may be about to make further
   * requests. The requests of such a burst share one command.
   *
   * @param afterBurst runs a task when the caller has made those requests
   */
  CompletionStage<Void> write(
      String persistenceId, long follows, List<EntityEvent> events, Executor afterBurst);

  /**
   * Returns the limit on the payloads of one write. A write certainly fits into a command if the
   * {@link EntityEvent#sizeBound} values of its events add up to at most this limit.
   */
  int maxWriteBytes();

  /** Returns the limit on the encoded events of one write, including their manifests and tags. */
  int maxEncodedWriteBytes();

  /**
   * Deletes the events up to and including a sequence number. The journal still remembers the id's
   * highest sequence number. The request fails if another process owns the id.
   */
  CompletionStage<Void> deleteTo(String persistenceId, long sequenceNr);

  /** Reads at most {@code max} events with {@code from <= sequenceNr <= to}. */
  CompletionStage<JournalPage<StampedEvent>> eventsOf(
      String persistenceId, long from, long to, int max, ReadConsistency consistency);

  /** Stores a snapshot of any size. It replaces one with the same sequence number. */
  CompletionStage<Void> saveSnapshot(String persistenceId, EntitySnapshot snapshot);

  /**
   * Reads the snapshot with the highest sequence number among those that match the criteria. The
   * read is linearizable.
   */
  CompletionStage<Optional<FoundSnapshot>> loadSnapshot(
      String persistenceId, SnapshotCriteria criteria);

  CompletionStage<Void> deleteSnapshots(String persistenceId, SnapshotCriteria criteria);

  /** Reads a durable state, which has no value if it was deleted. The read is linearizable. */
  CompletionStage<Optional<EntityState>> getState(String persistenceId);

  /**
   * Stores a durable state.
   *
   * @param revision the stored revision plus one. If the id has no state, any positive revision is
   *     accepted. After the client has switched to a new epoch, only revision 1 is accepted for
   *     such an id
   * @param tag the tag, or an empty string
   */
  CompletionStage<Void> upsertState(
      String persistenceId, long revision, SerializedValue value, String tag);

  /**
   * Replaces a durable state with a tombstone.
   *
   * @param revision the revision of the tombstone, as for {@link #upsertState}, or 0 to delete
   *     whatever revision is stored
   */
  CompletionStage<Void> deleteState(String persistenceId, long revision);

  /**
   * Reads at most {@code max} events with {@code after < stamp <= upTo}. A stamp is the position of
   * an event or state change in the journal.
   */
  CompletionStage<JournalPage<StampedEvent>> events(
      StampSelection selection, long after, long upTo, int max, ReadConsistency consistency);

  /** Reads the ids whose first event has {@code after < stamp <= upTo}. */
  CompletionStage<JournalPage<StampedId>> persistenceIds(
      long after, long upTo, int max, ReadConsistency consistency);

  /** Reads the durable states whose latest change has {@code after < stamp <= upTo}. */
  CompletionStage<JournalPage<EntityState>> stateChanges(
      StampSelection selection, long after, long upTo, int max, ReadConsistency consistency);

  /**
   * Returns a read consistency under which a read sees everything that this client has written,
   * opened or read so far. Such a read needs no leader. Call this method again before each read.
   */
  ReadConsistency seenSoFar();

  /** Returns the epoch in which this client sends its requests, or 0 before its first answer. */
  long epoch();

  /** Sets the listener for each switch to another epoch. It must not block. */
  void onEpochEnd(Runnable listener);

  /**
   * Waits until a log entry after {@code index} may have written data that the {@link Topic}
   * selects, or until the group's epoch differs from {@code epoch}. A read with {@link #seenSoFar}
   * then includes that entry. All waiting callers share one request to the group.
   *
   * @return a future without a deadline, which fails only when the client is closed. Cancel it when
   *     you no longer need it
   */
  CompletableFuture<Void> awaitWrite(Topic topic, long index, long epoch);

  /**
   * Advances the partition's clock so that all future stamps exceed the given one. A read with
   * {@link #seenSoFar} then includes all items up to that stamp. Concurrent calls share a command.
   */
  CompletableFuture<Void> advanceClockPast(long stamp);

  /** Sends an import or export operation. Operations for the same id keep their order. */
  CompletionStage<Void> migrate(MigrationOperation operation);

  /**
   * Reads the partition's {@link PartitionCondition}. The page is empty if the partition still runs
   * version 1 of the state machine.
   */
  CompletionStage<JournalPage<PartitionCondition>> condition();

  /** Sends any query. The read is linearizable. */
  <T> CompletionStage<JournalPage<T>> read(PageQuery query, Function<FieldInput, T> item);

  /** Returns the size of the changes that have no answer yet. */
  long waitingBytes();

  /** Returns whether this client has ever queued a change. */
  boolean hasTriedToWrite();

  /** Returns how many changes and reads have failed for the given reason. */
  long failures(JournalRequestException.Reason reason);

  /** Fails all pending changes and waiters, and all later requests. Leaves the group open. */
  @Override
  void close();
}
