package io.pekkoraft.role.replication;

import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The leader's view of one follower (Raft, Figure 2, "Volatile state on leaders"). */
public final class Progress {

  public enum Mode {
    /** The last matching index is unknown, so only one append is sent at a time. */
    PROBE,
    /** The logs match, so appends are pipelined up to a limit. */
    REPLICATE,
    /** The follower needs entries that have been compacted, so it is getting a snapshot. */
    SNAPSHOT
  }

  /** An append that is not acknowledged yet. */
  private record Sent(long lastIndex, long atNanos) {}

  public final NodeId follower;

  /**
   * The id of the follower's data directory. Acknowledgements from one incarnation do not count for
   * another.
   */
  public final long incarnation;

  private final Deque<Sent> inflight = new ArrayDeque<>();
  private Mode mode = Mode.PROBE;
  private long matchIndex;
  private long nextIndex;
  private long appliedIndex;
  private @Nullable Long clockNanos;
  private int version;

  /**
   * The members compare hashes of their command results, to detect diverged state machines. This is
   * the last index up to which the follower's results are known to equal the leader's.
   */
  private long agreedIndex;

  /**
   * An upper bound on the index of the first result that differs from the leader's, or 0 if no
   * difference is known.
   */
  private long differsBy;

  private long differsAt;

  /**
   * The follower's applied index when it last reported a different result. A restart of the
   * follower does not reset this value.
   */
  private long differedThrough;

  /** The cumulative hash of the results up to {@link #appliedIndex}, or 0 if there is none. */
  private int resultHash;

  /**
   * Whether heartbeats must carry the hash of each single result, because the leader or the
   * follower has no cumulative hash to compare.
   */
  private boolean needsSingles;

  /**
   * Every heartbeat since {@link #singlesNanos} has carried the hash of each single result up to
   * this index. The value is 0 if no such heartbeat awaits a reply.
   */
  private long singlesThrough;

  private long singlesNanos;
  private long tookNanos;
  private boolean probeInFlight;
  private boolean probesKnownMatch;
  private boolean restarted;
  private boolean contradicted;
  private long appendSentNanos;
  private long ackedSentNanos;
  private long wokeNanos;
  private long beatNanos;

  /** The timestamp of the first periodic heartbeat after the latest append. */
  private long lossCheckNanos;

  private long readFrom;

  private @Nullable SnapshotDelivery delivery;
  private long snapshotIndex = Long.MAX_VALUE;
  private boolean witness;
  private boolean keepsUp;
  private long progressedNanos;

  /**
   * @param nextIndex the initial guess, which is just after the leader's last entry
   * @param neverNanos a time far enough in the past to stand for "never"
   */
  Progress(Member follower, long nextIndex, long neverNanos) {
    this.follower = follower.id();
    this.incarnation = follower.incarnation();
    this.nextIndex = nextIndex;
    this.appendSentNanos = neverNanos;
    this.ackedSentNanos = neverNanos;
    this.wokeNanos = neverNanos;
    this.beatNanos = neverNanos;
    this.lossCheckNanos = neverNanos;
    this.progressedNanos = neverNanos;
  }

  public Mode mode() {
    return mode;
  }

  /** Returns whether the follower gets entries without payload, and snapshots without state. */
  public boolean isWitness() {
    return witness;
  }

  void isWitness(boolean value) {
    witness = value;
  }

  /**
   * Returns whether the follower keeps up with the leader. This becomes true once the follower has
   * been sent the whole log. It becomes false when the follower is silent or makes no progress for
   * {@code patienceNanos}.
   */
  boolean keepsUp(long nowNanos, long lastIndex, long patienceNanos) {
    if (matchIndex >= lastIndex) {
      progressedNanos = nowNanos;
    }
    keepsUp |= hasCaughtUp(lastIndex);
    keepsUp &= nowNanos - progressedNanos < patienceNanos && quietNanos(nowNanos) < patienceNanos;
    return keepsUp;
  }

  public long matchIndex() {
    return matchIndex;
  }

  /**
   * Returns the match index that counts towards a commit. It is 0 after the follower restarts,
   * until the follower has confirmed its earlier acknowledgements.
   */
  long countedIndex() {
    return restarted ? 0 : matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  /** Returns the timestamp of the latest append, or a time in the past if there was none. */
  long appendSentNanos() {
    return appendSentNanos;
  }

  /** Returns the send time of the latest message that this follower acknowledged. */
  public long ackedSentNanos() {
    return ackedSentNanos;
  }

  /**
   * Returns how long the follower has been silent, not counting the time in which the idle group
   * slept and sent no heartbeats. A small value therefore does not prove recent contact, so leases
   * and reads use {@link #ackedSentNanos} instead.
   */
  public long quietNanos(long nowNanos) {
    return nowNanos - LeaderClock.later(ackedSentNanos, wokeNanos);
  }

  /** Restarts this follower's timeouts when the group wakes from its sleep. */
  public void wakes(long nowNanos) {
    wokeNanos = nowNanos;
    progressedNanos = nowNanos;
  }

  void contact(long sentNanos) {
    if (sentNanos - ackedSentNanos > 0) {
      ackedSentNanos = sentNanos;
    }
  }

  boolean maySend(int maxInflight) {
    return switch (mode) {
      case PROBE -> !probeInFlight;
      case REPLICATE -> inflight.size() < maxInflight;
      case SNAPSHOT -> false;
    };
  }

  /** Records a periodic heartbeat, whose reply will show whether an append was lost. */
  void beat(long nowNanos) {
    beatNanos = nowNanos;
    if (lossCheckNanos - appendSentNanos < 0) {
      lossCheckNanos = nowNanos;
    }
  }

  /** Returns the send time of the latest periodic heartbeat. */
  long beatNanos() {
    return beatNanos;
  }

  void sent(long lastIndex, long nowNanos) {
    appendSentNanos = nowNanos;
    lossCheckNanos = beatNanos;
    if (mode == Mode.PROBE) {
      probeInFlight = true;
      probesKnownMatch = nextIndex - 1 == matchIndex;
    } else {
      nextIndex = lastIndex + 1;
      inflight.addLast(new Sent(lastIndex, nowNanos));
    }
  }

  /**
   * Records that the follower's durable log matches up to {@code index}. Never lowers the match
   * index.
   *
   * @return true if the match index has grown
   */
  boolean matched(long index, long nowNanos) {
    while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= index) {
      tookNanos = nowNanos - inflight.removeFirst().atNanos();
    }
    restarted &= index < matchIndex;
    boolean advanced = index > matchIndex;
    progressedNanos = advanced ? nowNanos : progressedNanos;
    matchIndex = Math.max(matchIndex, index);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    return advanced;
  }

  /** Returns how long the oldest append in flight has been unacknowledged. */
  public long waitingNanos(long nowNanos) {
    return inflight.isEmpty() ? 0 : nowNanos - inflight.getFirst().atNanos();
  }

  /** Returns the latency of the most recently acknowledged append. */
  public long tookNanos() {
    return tookNanos;
  }

  /** Returns the applied index that the follower last reported. */
  public long appliedIndex() {
    return appliedIndex;
  }

  void applied(long index) {
    appliedIndex = index;
  }

  /**
   * Returns the newest state machine version that the follower supports, or 0 if it has not
   * reported one since it started.
   */
  int version() {
    return version;
  }

  void version(int newest) {
    version = newest;
  }

  /**
   * @param same whether the follower's results up to this index equal the leader's
   */
  void compared(long index, boolean same) {
    agreedIndex = same ? index : agreedIndex;
    differsBy = same ? 0 : index;
    needsSingles = false;
    singlesThrough = 0;
  }

  /**
   * Records that a heartbeat reply had no result hash that the leader could compare with its own.
   * The argument is the timestamp of that heartbeat.
   */
  void notCompared(long sentNanos) {
    needsSingles = true;
    differsBy = 0;
    if (singlesThrough > 0 && sentNanos - singlesNanos >= 0) {
      agreedIndex = Math.max(agreedIndex, Math.min(singlesThrough, appliedIndex()));
      singlesThrough = 0;
    }
  }

  boolean needsSingles() {
    return needsSingles;
  }

  void singlesSent(long through, long nowNanos) {
    if (singlesThrough == 0) {
      singlesThrough = through;
      singlesNanos = nowNanos;
    }
  }

  /** Returns whether more heartbeats are needed to find out if, or where, the results differ. */
  public boolean isLookingForDifference() {
    return differsAt == 0 && (differsBy != 0 || (needsSingles && agreedIndex < appliedIndex()));
  }

  long agreedIndex() {
    return agreedIndex;
  }

  long differsBy() {
    return differsBy;
  }

  /** Returns the first index at which the follower reports a different result, or 0. */
  public long differsAt() {
    return differsAt;
  }

  int resultHash() {
    return resultHash;
  }

  void resultHash(int hash) {
    resultHash = hash;
  }

  void differsAt(long index) {
    differsAt = index;
    if (index != 0) {
      differedThrough = appliedIndex;
    }
  }

  long differedThrough() {
    return differedThrough;
  }

  /**
   * Returns the latest reading of the follower's clock, or null if the follower has reported none
   * since it started.
   */
  @Nullable Long clockNanos() {
    return clockNanos;
  }

  void clock(long nanos) {
    clockNanos = clockNanos == null || nanos - clockNanos > 0 ? nanos : clockNanos;
  }

  /** Ends probing, because an append was accepted. */
  void accepted() {
    if (mode == Mode.PROBE) {
      nextIndex = matchIndex + 1;
      mode = Mode.REPLICATE;
      inflight.clear();
    }
  }

  /**
   * Returns whether the leader must act on a rejected append, whose entries followed {@code
   * previousIndex}. Returns false if the rejection is stale.
   */
  boolean isRefused(long previousIndex) {
    return switch (mode) {
      case PROBE -> previousIndex == nextIndex - 1;
      case REPLICATE -> previousIndex > matchIndex && previousIndex < nextIndex;
      case SNAPSHOT -> false;
    };
  }

  /**
   * Returns whether the follower has rejected the latest probe at an index that it had already
   * acknowledged. Reordered messages cannot explain that, so the follower must have lost entries.
   */
  boolean contradicts(long previousIndex, long sentNanos) {
    return mode == Mode.PROBE
        && probesKnownMatch
        && sentNanos == appendSentNanos
        && previousIndex == matchIndex;
  }

  /** Records that the follower has restarted, and must confirm its log again. */
  void restarted() {
    restarted = true;
    contradicted = false;
    clockNanos = null;
    version = 0;
    compared(0, true);
  }

  /**
   * Records that the follower has rejected an index that it had acknowledged (see {@link
   * #contradicts}). Returns true if this is the first such rejection since the follower started.
   */
  boolean contradicted() {
    boolean first = !contradicted;
    contradicted = true;
    return first;
  }

  /**
   * Discards the match index, because two processes have acknowledged under the follower's id.
   *
   * @param index the next index to probe
   */
  void forget(long index) {
    matchIndex = 0;
    probeAt(index);
  }

  /** Starts probing at {@code index}, or just after the match index if that is higher. */
  void probeAt(long index) {
    mode = Mode.PROBE;
    probeInFlight = false;
    probesKnownMatch = false; // nothing is probed until the next append is sent
    nextIndex = Math.max(index, matchIndex + 1);
    inflight.clear();
    delivery = null;
  }

  /**
   * Returns whether a heartbeat reply shows that an append was lost, or that the follower has
   * forgotten how far the logs match. Only a periodic heartbeat that was sent after the latest
   * append can show this. An extra heartbeat that was sent for a read cannot, because it may
   * overtake the append.
   *
   * @param lastIndex the last index at which the follower knows that the logs match, whether or not
   *     that entry is durable
   */
  boolean needsResend(long heartbeatSentNanos, long lastIndex) {
    if (lossCheckNanos - appendSentNanos < 0 || heartbeatSentNanos - lossCheckNanos < 0) {
      return false;
    }
    return switch (mode) {
      case PROBE -> probeInFlight;
      case REPLICATE -> lastIndex < nextIndex - 1;
      case SNAPSHOT -> false;
    };
  }

  /** Returns the first index of the pending disk read for this follower, or 0 if there is none. */
  long readFrom() {
    return readFrom;
  }

  void readFrom(long index) {
    readFrom = index;
  }

  /** Returns whether the follower has been sent the whole log. */
  boolean hasCaughtUp(long lastIndex) {
    return mode == Mode.REPLICATE && nextIndex > lastIndex;
  }

  // --- snapshot

  void startSnapshot(SnapshotDelivery started) {
    mode = Mode.SNAPSHOT;
    inflight.clear();
    startState(started);
  }

  /** Starts delivering a snapshot that replaces only the state. Log replication continues. */
  void startState(SnapshotDelivery started) {
    delivery = started;
  }

  void endState() {
    delivery = null;
  }

  /**
   * Returns the index of the follower's newest snapshot, or {@code Long.MAX_VALUE} if it is
   * unknown.
   */
  long snapshotIndex() {
    return snapshotIndex;
  }

  void snapshotIndex(long index) {
    snapshotIndex = index;
  }

  /** Returns the snapshot delivery in progress, or null. */
  public @Nullable SnapshotDelivery delivery() {
    return delivery;
  }
}
