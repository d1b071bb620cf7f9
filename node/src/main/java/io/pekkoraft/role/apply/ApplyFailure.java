package io.pekkoraft.role.apply;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.ChangedBuild;
import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.machine.LocalFailure;
import io.pekkoraft.machine.ResultChangedException;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.machine.StoreNotOpenedException;
import io.pekkoraft.machine.UnknownVersionException;
import io.pekkoraft.machine.UnprovenStoreException;
import io.pekkoraft.machine.UnreadableCommandException;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.ApplyRule;
import io.pekkoraft.state.NodeState;
import org.jspecify.annotations.Nullable;

/**
 * Records why a member has stopped applying entries, and what an operator can do about it. This
 * class also decides when to request a snapshot from a peer, so that the member can continue from
 * the peer's state. After a transient I/O error on this host, such as a full disk, the member
 * retries locally instead, because installing a snapshot would fail with the same error. While its
 * store cannot be read, the member requests a snapshot, but goes on without one if the reads work
 * again first.
 */
final class ApplyFailure {
  /**
   * If the state machine keeps throwing, the member backs off exponentially between snapshot
   * requests. This is the length of the first backoff, in election timeouts. The backoff is reset
   * if the state machine runs without an exception for longer than the next backoff would last.
   */
  private static final int PAUSE_ELECTION_TIMEOUTS = 10;

  private static final int MAX_DOUBLINGS = 10;

  /**
   * A reason is cut off at 1,365 characters when it goes to another process, and the advice follows
   * the cause. A serializer's message can be longer than that. The log has the whole exception.
   */
  private static final int MAX_CAUSE_AND_ADVICE_CHARS = 1150;

  private static final String LOCAL_ADVICE =
      "free some space on this member's disk or repair the disk, and restart the member. The"
          + " command is not at fault, so do not skip it";

  private static final String TRANSIENT_ADVICE =
      "this member goes on by itself when that error on its host has passed. If the disk is"
          + " full, free some space. ";

  /**
   * The maximum backoff after a transient error, in election timeouts. The backoff is needed
   * because each retry may replay the log.
   */
  private static final int LONGEST_RETRY_PAUSE = 8;

  private final NodeContext node;
  private final OwnResults results;

  private @Nullable StoppedApplying stopped;

  /**
   * A snapshot can end the failure only if its index is at least this value. The value is 0 if the
   * required index is not known.
   */
  private long awaitsStateAt;

  /** The number of consecutive failures of the state machine. */
  private long threw;

  private long failedAtNanos;
  private long resumedAtNanos;

  /** True if a peer's snapshot cannot help, because another build or another store is needed. */
  private boolean needsOperator;

  private boolean isTransient;
  private long retryPauseNanos;

  /** The cause of the failure, if that is a loss of the state. */
  private @Nullable StateLostException lost;

  /**
   * Whether the command itself may have caused the transient error. A command can make the
   * application's own I/O fail, for example with an invalid file name.
   */
  private boolean mayBeCommand;

  ApplyFailure(NodeContext node, OwnResults results) {
    this.node = node;
    this.results = results;
  }

  boolean exists() {
    return stopped != null;
  }

  /** Returns the failure, or null while the member is applying entries. */
  @Nullable StoppedApplying why() {
    return stopped;
  }

  boolean needsOperator() {
    return needsOperator;
  }

  /**
   * Returns whether skipping a command or installing a peer's snapshot can end the failure. Neither
   * helps a state machine that cannot restore snapshots.
   *
   * @param base the index of the most recently restored state
   */
  boolean canBeHelped(long base) {
    return stopped != null
        && !needsOperator
        && !isTransient
        && (awaitsStateAt > 0 || stopped.index() > base);
  }

  /**
   * Rejects a request to skip the failed command if the cause was a transient error for which the
   * command is not at fault. Returns whether the request was rejected.
   */
  boolean rejectsSkip(ClientRequest request) {
    if (stopped == null
        || !isTransient
        || mayBeCommand
        || request.kind() != LogEntry.Kind.SKIP
        || SkippedEntry.ofPayload(request.command()).index() != stopped.index()) {
      return false;
    }
    request.complete(new Outcome.Rejected("on " + node.self() + ", " + stopped));
    return true;
  }

  /**
   * Returns whether it is time to retry, after a transient error or damage that has passed. An
   * unreadable snapshot is tried again unless a peer sends another, because no peer may have one.
   */
  boolean isRetryDue(boolean stateIsComing) {
    if (isTransient) {
      return node.monotonicNanos() - failedAtNanos >= retryPauseNanos;
    }
    if (lost != null && lost.mayPassUnnoticed() && !stateIsComing) {
      long pauseNanos = LONGEST_RETRY_PAUSE * node.settings().electionTimeoutNanos();
      return node.monotonicNanos() - failedAtNanos >= pauseNanos;
    }
    return lost != null && lost.hasPassed();
  }

  private long nextRetryPauseNanos() {
    long shortest = node.settings().electionTimeoutNanos();
    long longest = LONGEST_RETRY_PAUSE * shortest;
    boolean hasWorked = failedAtNanos - resumedAtNanos > 2 * longest;
    return hasWorked ? shortest : Math.max(shortest, Math.min(longest, 2 * retryPauseNanos));
  }

  /**
   * Returns the minimum index of the snapshot to request from a peer, or 0 to request none. After
   * an exception of the state machine, a snapshot is requested only when the backoff has expired or
   * the log is full. A contradicted member requests none then, because its state may be the only
   * right one.
   *
   * @param base the index of the most recently restored state
   */
  long awaitsStateAt(long base, Applying.Listener listener) {
    if (awaitsStateAt > 0 || stopped == null || !canBeHelped(base) || results.isContradicted()) {
      return awaitsStateAt;
    }
    boolean isDue = node.monotonicNanos() - failedAtNanos >= pauseNanos(threw);
    return isDue || !listener.logHasRoom() ? stopped.index() : 0;
  }

  private long pauseNanos(long exceptions) {
    long doublings = Math.min(exceptions - 1, MAX_DOUBLINGS);
    return ((1L << doublings) - 1)
        * PAUSE_ELECTION_TIMEOUTS
        * node.settings().electionTimeoutNanos();
  }

  // --- stopping

  /**
   * Records that the state machine threw while applying this part of an entry, or while restoring
   * the state at this index.
   *
   * @param base the index of the most recently restored state
   */
  void threw(long index, int part, long base, Throwable cause) {
    failedAtNanos = node.monotonicNanos();
    threw = failedAtNanos - resumedAtNanos >= pauseNanos(threw + 1) ? 1 : threw + 1;
    needsOperator =
        cause instanceof UnknownVersionException || cause instanceof ResultChangedException;
    lost = cause instanceof StateLostException ofState ? ofState : null;
    boolean isOfReader = cause instanceof ChangedByReaderException;
    isTransient =
        lost == null
            ? isOfReader || TransientIoException.isCauseOf(cause)
            : lost.mayPass() && isSoleMember();
    if (isTransient) {
      retryPauseNanos = nextRetryPauseNanos();
      mayBeCommand =
          !(index == base
              || lost != null
              || isOfReader
              || cause instanceof LocalFailure
              || cause instanceof StoreNotOpenedException);
    }
    if (lost != null && index == base) {
      awaitsStateAt = Math.max(1, index);
    }
    String how = index == base ? "the state machine cannot restore its state at that entry: " : "";
    boolean explainsItself =
        needsOperator
            || isOfReader
            || cause instanceof StoreNotOpenedException
            || cause instanceof UnreadableCommandException;
    String what = explainsItself ? String.valueOf(cause.getMessage()) : how + cause;
    String advice = advice(cause, index == base);
    int room = MAX_CAUSE_AND_ADVICE_CHARS - advice.length();
    stop(
        new StoppedApplying(
            index,
            SkippedEntry.hashOfPart(node.state().log().hashAt(index), part),
            what.length() > room ? what.substring(0, room) + "..." : what,
            advice),
        cause);
  }

  private boolean isSoleMember() {
    return node.state().configuration().others(node.self()).isEmpty();
  }

  private String advice(Throwable cause, boolean wasRestoring) {
    if (cause instanceof ChangedByReaderException) {
      return "this member rebuilds its state from its snapshot and its log, and goes on by itself";
    }
    if (isTransient) {
      return TRANSIENT_ADVICE
          + (mayBeCommand
              ? "If the command itself causes the error, see docs/operations/poisoned-command.md"
              : "The command is not at fault, so do not skip it");
    }
    if (cause instanceof LocalFailure) {
      return LOCAL_ADVICE;
    }
    if (cause instanceof StoreNotOpenedException) {
      return "fix the problem that prevents the store from opening, and restart this member. No"
          + " command is at fault";
    }
    if (cause instanceof ResultChangedException) {
      return ChangedBuild.PAST_DIFFERS;
    }
    if (needsOperator) {
      return "restart this member with a state machine that supports that version";
    }
    if (cause instanceof StateLostException) {
      return isSoleMember()
          ? "no other member has the state: put back a store that belongs to this log, or run"
              + " bin/raft recover on the data directory that belongs to this store"
          : "this member waits for a snapshot from another member";
    }
    if (wasRestoring) {
      return ChangedBuild.STOPPED
          + ". Otherwise restart this member with a state machine that can restore that state";
    }
    if (cause instanceof UnreadableCommandException) {
      return ChangedBuild.STOPPED
          + ". Otherwise restart this member with the sender's code and configuration. Do not skip"
          + " the command, which may have been confirmed";
    }
    return ChangedBuild.STOPPED
        + ". If no build can apply this command, correct the state machine, or skip the command on"
        + " all members: pass the index and the hash to RaftGroup.skip or POST /skip"
        + " (docs/operations/poisoned-command.md)";
  }

  /**
   * Stops applying because the state machine's store comes from an earlier epoch of the group. Such
   * a store may be used only if this log contains the store's last entry, and that cannot be
   * verified, now or later.
   */
  void storeNotProven(long index, UnprovenStoreException store) {
    NodeState state = node.state();
    needsOperator = true;
    stop(
        new StoppedApplying(
            index, state.log().hashAt(index), store.reason(state), UnprovenStoreException.ADVICE),
        store);
  }

  /**
   * Stops applying until a peer sends a snapshot. This is needed when a command must be skipped,
   * but this member's own snapshot already includes the effect of that command.
   */
  void awaitState(ApplyRule.Verdict verdict) {
    NodeState state = node.state();
    LogEntry first = state.log().entry(verdict.through() + 1);
    awaitsStateAt = verdict.awaits();
    stop(
        new StoppedApplying(
            first.index(),
            first.hash(),
            "entry %d is skipped, but this member's newest snapshot already includes it"
                .formatted(
                    SkippedEntry.ofPayload(state.log().entry(verdict.awaits()).payload()).index()),
            "this member waits for a snapshot from a member that has skipped the entry"),
        null);
  }

  private void stop(StoppedApplying why, @Nullable Throwable cause) {
    stopped = why;
    node.observer().stoppedApplying(why, cause);
  }

  // --- resuming

  /** Clears the failure, because the state at this index is being restored. */
  void restored(long index) {
    awaitsStateAt = 0;
    needsOperator = false;
    isTransient = false;
    lost = null;
    resumedAtNanos = node.monotonicNanos();
    if (stopped != null) {
      stopped = null;
      node.observer().appliesAgain(index);
    }
  }

  /**
   * Resets the backoff, because the failing command was skipped and this member was not at fault.
   */
  void skipped() {
    threw = 0;
  }
}
