package io.pekkoraft.journal.client;

import io.pekkoraft.journal.protocol.JournalOperation;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A requested change to the journal that has not succeeded or failed yet. It needs one operation,
 * or several in a row if the group answers {@code CONTINUE}. The {@link ChangeQueue} guards its
 * fields.
 */
final class PendingChange {

  enum Kind {
    EVENTS,
    DELETION,
    SNAPSHOTS,
    STATE,
    CLOCK,
    LOCK
  }

  /** The changes in one lane are sent one at a time, which keeps their order. */
  record Lane(Kind kind, String persistenceId) {
    /**
     * Returns the lane for a change. Deletions of events share the lane of event writes, so that a
     * deletion cannot remove events that were written after it was requested. Changes to the
     * migration lock use that lane too, which keeps them in order with the operations of an import.
     */
    static Lane of(Kind kind, String persistenceId) {
      return new Lane(
          kind == Kind.DELETION || kind == Kind.LOCK ? Kind.EVENTS : kind, persistenceId);
    }
  }

  final Kind kind;
  final Lane lane;
  final GroupEpoch epoch;
  final CompletableFuture<Long> result = new CompletableFuture<>();

  /**
   * The size of the snapshot that this change saves, or 0 if it saves none. The snapshot stays in
   * memory until its last part is stored.
   */
  final int snapshotBytes;

  private @Nullable LongFunction<JournalOperation> steps;

  /** The encoded operation to send. */
  byte[] operation = {};

  /** The {@link JournalOperation#keyBytes} of {@link #operation}. */
  long keyBytes;

  long deadline;
  boolean isAnsweredWithClock;
  boolean isAppend;
  boolean isOpen;

  /** Whether an earlier attempt or step may have had an effect. */
  boolean mayBeDone;

  boolean isInFlight;
  boolean hasEnded;

  /** The next change in the same lane. */
  @Nullable PendingChange successor;

  /** {@code steps} creates the next operation from the value of a {@code CONTINUE} result. */
  PendingChange(
      Kind kind,
      String id,
      GroupEpoch epoch,
      int snapshotBytes,
      LongFunction<JournalOperation> steps) {
    this.kind = kind;
    this.lane = Lane.of(kind, id);
    this.epoch = epoch;
    this.snapshotBytes = snapshotBytes;
    this.steps = steps;
  }

  /**
   * Creates and encodes the next operation to send.
   *
   * @throws IllegalArgumentException if that operation is not valid
   */
  void prepare(long value, long newDeadline) {
    JournalOperation step = Objects.requireNonNull(steps).apply(value);
    operation = step.encode();
    keyBytes = step.keyBytes();
    isAnsweredWithClock = step.isAnsweredWithClock();
    isAppend = step instanceof JournalOperation.Append;
    isOpen = step instanceof JournalOperation.Open;
    deadline = newDeadline;
  }

  /**
   * Marks the change as ended, and frees its payload at once, because an ended change can stay in
   * its lane behind a slow one.
   */
  void end() {
    hasEnded = true;
    operation = new byte[0];
    steps = null;
  }
}
