package io.pekkoraft.role.snapshot;

import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;

/**
 * Whether this member's disk and its state machine still answer. Heartbeats wait for neither, so
 * nobody else would notice.
 */
public final class StallDetector {
  /** A disk or state machine that has not answered for so long is thought to hang. */
  private static final int PATIENCE_ELECTION_TIMEOUTS = 10;

  private static final long NANOS_PER_MS = 1_000_000;

  /** What keeps a member from doing its work. */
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

  /** The state machine was seen to get on then; all that was committed at that time is due. */
  private long appliedNanos;

  private long appliedIndex;
  private long dueIndex;
  private Trouble told = Trouble.NONE;

  /** What the state machine has yet to do fills the log; until half of the log is free again. */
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

  /** False if a vote for itself would be on disk too late to win an election. */
  public boolean canVoteInTime() {
    return writingNanos() < node.settings().electionTimeoutNanos();
  }

  public boolean diskHangs() {
    return writingNanos() >= patienceNanos();
  }

  public boolean stateMachineHangs() {
    return owes() && node.monotonicNanos() - appliedNanos >= patienceNanos();
  }

  /** A state that is behind, or the snapshot without which nothing new is committed. */
  private boolean owes() {
    return dueIndex > appliedIndex || compaction.holdsUpCommands();
  }

  /** Once that costs commands there is none. */
  private long patienceNanos() {
    int timeouts = compaction.budget().isLeft() ? PATIENCE_ELECTION_TIMEOUTS : 1;
    return timeouts * node.settings().electionTimeoutNanos();
  }

  /** What the state machine should have applied since it was seen to get on. */
  public long dueIndex() {
    return dueIndex;
  }

  /** Looks how far the state machine is, and tells what has changed. Called now and then. */
  public void look() {
    long applied = applying.appliedIndex();
    if (applied != appliedIndex || !owes()) {
      appliedIndex = applied;
      appliedNanos = node.monotonicNanos();
      dueIndex = node.state().commitIndex();
    }
    behind =
        applying.stopped() == null
            && applied < node.state().commitIndex()
            && !(behind ? compaction.budget().isHalfEmpty() : compaction.budget().isLeft());
    Trouble trouble = present();
    if (trouble != told) {
      told = trouble;
      node.observer().hindered(trouble());
      node.observer().diskHangs(trouble == Trouble.DISK);
    }
  }

  /** The trouble that was last reported to the observer. */
  public Trouble reported() {
    return told;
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

  /** What keeps this member from doing its work; empty if nothing does. */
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
            + " entries behind, for which the log has no more room. This member accepts new entries"
            + " only as fast as it applies them"
        : "";
  }
}
