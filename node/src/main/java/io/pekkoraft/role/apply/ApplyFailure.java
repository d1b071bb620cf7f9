package io.pekkoraft.role.apply;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.DiskFullException;
import io.pekkoraft.machine.LocalFailure;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.machine.StoreNotOpenedException;
import io.pekkoraft.machine.UnknownVersionException;
import io.pekkoraft.machine.UnprovenStoreException;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.ApplyRule;
import io.pekkoraft.state.NodeState;
import org.jspecify.annotations.Nullable;

/**
 * Why a member has stopped applying, what its operator should do, and when it asks another member
 * for a state with which it can go on. After a full disk it tries again by itself instead, because
 * another member's state would need even more room.
 */
final class ApplyFailure {
  /**
   * After each exception of the own state machine the member asks for help half as often, unless it
   * went on for longer than it would wait.
   */
  private static final int PAUSE_ELECTION_TIMEOUTS = 10;

  private static final int MOST_DOUBLINGS = 10;

  private static final String LOCAL_ADVICE =
      "free or repair the disk of this member, and restart it. The command is not at fault, so do"
          + " not skip it";

  private static final String FULL_ADVICE =
      "free some space on the disk of this member, which then goes on by itself. The command is not"
          + " at fault, so do not skip it";

  /**
   * Each attempt may apply the log again, so the pause doubles, up to so many election timeouts.
   */
  private static final int LONGEST_PAUSE_WHEN_FULL = 32;

  private final NodeContext node;

  private @Nullable StoppedApplying stopped;

  /** Only a state of this entry, or of a later one, can help; 0 if that is not known. */
  private long awaitsStateAt;

  /** How often the state machine threw in a row, when it did last, and when it went on last. */
  private long threw;

  private long threwNanos;
  private long goesOnNanos;

  /** No state of another member helps: it takes a newer state machine, or another store. */
  private boolean needsOperator;

  private boolean isDiskFull;
  private long pauseWhenFullNanos;

  ApplyFailure(NodeContext node) {
    this.node = node;
  }

  boolean exists() {
    return stopped != null;
  }

  /** Null while the member applies. */
  @Nullable StoppedApplying why() {
    return stopped;
  }

  boolean needsOperator() {
    return needsOperator;
  }

  /**
   * Whether a skip or another member's state can end the failure. Neither helps a state machine
   * that cannot restore a state.
   *
   * @param base the entry whose state was restored last
   */
  boolean canBeHelped(long base) {
    return stopped != null
        && !needsOperator
        && !isDiskFull
        && (awaitsStateAt > 0 || stopped.index() > base);
  }

  /** Whether it is time to see if a disk that was full has room again. */
  boolean isRetryDue() {
    return isDiskFull && node.monotonicNanos() - threwNanos >= pauseWhenFullNanos;
  }

  private long nextPauseWhenFullNanos() {
    long shortest = node.settings().electionTimeoutNanos();
    long longest = LONGEST_PAUSE_WHEN_FULL * shortest;
    boolean hasWorked = threwNanos - goesOnNanos > 2 * longest;
    return hasWorked ? shortest : Math.max(shortest, Math.min(longest, 2 * pauseWhenFullNanos));
  }

  /**
   * A state of this entry or a later one, from another member, lets this one go on; 0 if none is
   * needed. A state machine that threw by itself is helped too, but less and less often, or when
   * the log is full of what it has not applied.
   *
   * @param base the entry whose state was restored last
   */
  long awaitsStateAt(long base, Applying.Listener listener) {
    if (awaitsStateAt > 0 || stopped == null || !canBeHelped(base)) {
      return awaitsStateAt;
    }
    boolean isDue = node.monotonicNanos() - threwNanos >= pauseNanos(threw);
    return isDue || !listener.logHasRoom() ? stopped.index() : 0;
  }

  private long pauseNanos(long exceptions) {
    long doublings = Math.min(exceptions - 1, MOST_DOUBLINGS);
    return ((1L << doublings) - 1)
        * PAUSE_ELECTION_TIMEOUTS
        * node.settings().electionTimeoutNanos();
  }

  // --- how it begins

  /**
   * The state machine threw at this entry, or when it was to restore the state of it.
   *
   * @param base the entry whose state was restored last
   */
  void threw(long index, long base, Throwable cause) {
    threwNanos = node.monotonicNanos();
    threw = threwNanos - goesOnNanos >= pauseNanos(threw + 1) ? 1 : threw + 1;
    needsOperator = cause instanceof UnknownVersionException;
    isDiskFull = DiskFullException.isCauseOf(cause) && !(cause instanceof StateLostException);
    if (isDiskFull) {
      pauseWhenFullNanos = nextPauseWhenFullNanos();
    }
    if (cause instanceof StateLostException && index == base) {
      awaitsStateAt = Math.max(1, index);
    }
    String how = index == base ? "the state machine cannot restore its state at that entry: " : "";
    stop(
        new StoppedApplying(
            index,
            node.state().log().hashAt(index),
            needsOperator || cause instanceof StoreNotOpenedException
                ? String.valueOf(cause.getMessage())
                : how + cause,
            advice(cause, index == base)),
        cause);
  }

  private String advice(Throwable cause, boolean wasRestoring) {
    if (isDiskFull) {
      return FULL_ADVICE;
    }
    if (cause instanceof LocalFailure) {
      return LOCAL_ADVICE;
    }
    if (cause instanceof StoreNotOpenedException) {
      return "remove what keeps the store from opening, and restart this member. No command is at"
          + " fault";
    }
    if (needsOperator) {
      return "restart this member with a state machine that supports that version";
    }
    if (cause instanceof StateLostException) {
      return node.state().configuration().others(node.self()).isEmpty()
          ? "no other member has the state: put back a store that belongs to this log, or name the"
              + " data directory that belongs to this store to bin/raft recover"
          : "this member waits for a snapshot from another member";
    }
    return wasRestoring
        ? "restart this member with a state machine that can restore that state"
        : "restart the members with a state machine that can apply this command, or skip it"
            + " on all of them: pass the index and the hash to RaftGroup.skip or POST /skip"
            + " (docs/operations/poisoned-command.md)";
  }

  /** The log will never prove that the state machine's store belongs to it. */
  void storeNotProven(long index, UnprovenStoreException store) {
    NodeState state = node.state();
    needsOperator = true;
    stop(
        new StoppedApplying(
            index, state.log().hashAt(index), store.reason(state), UnprovenStoreException.ADVICE),
        store);
  }

  /** A command is skipped, and this member has no state from before it. */
  void awaitState(ApplyRule.Verdict verdict) {
    NodeState state = node.state();
    LogEntry first = state.log().entry(verdict.through() + 1);
    awaitsStateAt = verdict.awaits();
    stop(
        new StoppedApplying(
            first.index(),
            first.hash(),
            "entry %d is skipped, and the newest snapshot of this member holds it"
                .formatted(
                    SkippedEntry.ofPayload(state.log().entry(verdict.awaits()).payload()).index()),
            "it waits for the state of a member that has skipped it"),
        null);
  }

  private void stop(StoppedApplying why, @Nullable Throwable cause) {
    stopped = why;
    node.observer().stoppedApplying(why, cause);
  }

  // --- how it ends

  /** The state machine is being given the state of this entry. */
  void restored(long index) {
    awaitsStateAt = 0;
    needsOperator = false;
    isDiskFull = false;
    goesOnNanos = node.monotonicNanos();
    if (stopped != null) {
      stopped = null;
      node.observer().appliesAgain(index);
    }
  }

  /** What the state machine threw at is skipped: that was no fault of this member. */
  void skipped() {
    threw = 0;
  }
}
