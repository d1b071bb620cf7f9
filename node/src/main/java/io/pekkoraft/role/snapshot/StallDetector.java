package io.pekkoraft.role.snapshot;

import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;

/**
 * Detects that this member's disk or state machine has stalled. Peers would not notice a stall,
 * because heartbeats do not wait for the disk or the state machine.
 */
public final class StallDetector {
  /**
   * A disk or state machine counts as stalled after this many election timeouts without progress.
   */
  private static final int PATIENCE_ELECTION_TIMEOUTS = 10;

  private static final long NANOS_PER_MS = 1_000_000;

  /** The kinds of stall. */
  public enum Trouble {
    NONE,
    DISK,
    STATE_MACHINE,
    BEHIND
  }

  private final NodeContext node;
  private final Applying applying;
  private final LogCompaction compaction;

  private boolean writing;
  private long writingSinceNanos;

  /** When the state machine was last seen to be idle or to make progress. */
  private long appliedNanos;

  private long appliedIndex;
  private long dueIndex;
  private Trouble lastReported = Trouble.NONE;

  /** Set when unapplied entries fill the log, and cleared when the log is half empty again. */
  private boolean behind;

  public StallDetector(NodeContext node, Applying applying, LogCompaction compaction) {
    this.node = node;
    this.applying = applying;
    this.compaction = compaction;
  }

  public void writeBegins() {
    writing = true;
    writingSinceNanos = node.monotonicNanos();
  }

  public void writeEnds() {
    writing = false;
  }

  private long writingNanos() {
    return writing ? node.monotonicNanos() - writingSinceNanos : 0;
  }

  /** Returns false if the disk is too slow to store this member's own vote within an election. */
  public boolean canVoteInTime() {
    return writingNanos() < node.settings().electionTimeoutNanos();
  }

  public boolean diskHangs() {
    return writingNanos() >= patienceNanos();
  }

  public boolean stateMachineHangs() {
    return hasPendingWork() && node.monotonicNanos() - appliedNanos >= patienceNanos();
  }

  /**
   * Returns whether the state machine has entries to apply, or must finish a snapshot before
   * commands are accepted again.
   */
  private boolean hasPendingWork() {
    return dueIndex > appliedIndex || compaction.holdsUpCommands();
  }

  /**
   * Returns the time without progress that counts as a stall. It is shorter while the log is full,
   * because commands are then being refused.
   */
  private long patienceNanos() {
    int timeouts = compaction.budget().hasRoom() ? PATIENCE_ELECTION_TIMEOUTS : 1;
    return timeouts * node.settings().electionTimeoutNanos();
  }

  /**
   * Returns the index that the state machine should have applied by now. It is the commit index at
   * the time when the state machine last made progress.
   */
  public long dueIndex() {
    return dueIndex;
  }

  /** Checks for stalls, and reports any change to the observer. Called periodically. */
  public void check() {
    long applied = applying.appliedIndex();
    if (applied != appliedIndex || !hasPendingWork()) {
      appliedIndex = applied;
      appliedNanos = node.monotonicNanos();
      dueIndex = node.state().commitIndex();
    }
    behind =
        applying.stopped() == null
            && applied < node.state().commitIndex()
            && !(behind ? compaction.budget().isHalfEmpty() : compaction.budget().hasRoom());
    Trouble trouble = present();
    if (trouble != lastReported) {
      lastReported = trouble;
      node.observer().hindered(trouble());
      node.observer().diskHangs(trouble == Trouble.DISK);
    }
  }

  /** Returns the stall that was last reported to the observer. */
  public Trouble reported() {
    return lastReported;
  }

  private Trouble present() {
    if (diskHangs()) {
      return Trouble.DISK;
    }
    if (stateMachineHangs()) {
      return Trouble.STATE_MACHINE;
    }
    return behind ? Trouble.BEHIND : Trouble.NONE;
  }

  /** Describes the current stall, or returns an empty string. */
  public String trouble() {
    if (diskHangs()) {
      return "the disk has not finished a write for " + writingNanos() / NANOS_PER_MS + " ms";
    }
    if (stateMachineHangs()) {
      long restored = applying.restoredIndex();
      return "the state machine has "
          + (dueIndex > appliedIndex ? "applied nothing" : "not finished a snapshot")
          + " after entry "
          + appliedIndex
          + " for "
          + (node.monotonicNanos() - appliedNanos) / NANOS_PER_MS
          + " ms"
          + (restored > appliedIndex
              ? ", and has yet to restore the snapshot up to entry " + restored
              : "");
    }
    return behind
        ? "the state machine is "
            + (node.state().commitIndex() - applying.appliedIndex())
            + " entries behind, and the log has no room for more unapplied entries. This member"
            + " accepts new entries only as fast as it applies them"
        : "";
  }
}
