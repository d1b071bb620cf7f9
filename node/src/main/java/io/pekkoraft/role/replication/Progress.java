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

  // --- the log (Figure 2)

  /** REPLICATE is reached only from PROBE, when the follower accepts an append. */
  private Mode mode = Mode.PROBE;

  /**
   * The last index up to which the follower's durable log is known to match the leader's. It never
   * falls, except in {@link #forget}.
   */
  private long matchIndex;

  /**
   * The index of the next entry to send, which is always above {@link #matchIndex}. In REPLICATE
   * mode it advances when an append is sent, without waiting for the reply.
   */
  private long nextIndex;

  // --- appends in flight

  /** The unacknowledged appends, oldest first. The queue is empty outside REPLICATE mode. */
  private final Deque<Sent> inflight = new ArrayDeque<>();

  /**
   * In PROBE mode, whether a probe has been sent since the last {@link #probeAt}. No other append
   * is sent while this is true.
   */
  private boolean probeInFlight;

  /**
   * In PROBE mode, whether the entries of that probe began at {@code matchIndex + 1}. A follower
   * that still has its log cannot refuse such a probe.
   */
  private boolean probesKnownMatch;

  /**
   * The first index of the latest disk read for this follower while that read is pending, and
   * otherwise 0. It keeps the leader from starting the same read twice.
   */
  private long readFrom;

  /**
   * The snapshot that the follower is getting, or null. It is set in SNAPSHOT mode, and in the
   * other modes only while a snapshot replaces just the follower's state.
   */
  private @Nullable SnapshotDelivery delivery;

  // --- times on the leader's clock, which start at a time that stands for "never"

  /** The timestamp of the latest append. No two appends to this follower have the same one. */
  private long appendSentNanos;

  /**
   * The send time of the latest message that the follower has acknowledged. It never falls, and
   * only a reply raises it, so reads can rely on it.
   */
  private long ackedSentNanos;

  /** The timestamp of the latest periodic heartbeat. Extra heartbeats do not change it. */
  private long beatNanos;

  /**
   * The timestamp of the first periodic heartbeat after the latest append. Until that heartbeat is
   * sent, it is the timestamp of the one before the append.
   */
  private long lossCheckNanos;

  /**
   * The time at which the group last woke this follower from sleep. It postpones timeouts, and is
   * never evidence of contact.
   */
  private long wokeNanos;

  /**
   * The latest time at which the match index grew, the follower was found to have the whole log, or
   * the group woke it. Only {@link #keepsUp(long, long, long)} reads it.
   */
  private long progressedNanos;

  // --- the follower's latest reports

  /** The applied index in the latest heartbeat reply to arrive. It can fall. */
  private long appliedIndex;

  /**
   * The snapshot index in the latest heartbeat reply to arrive, or {@code Long.MAX_VALUE} before
   * the first reply.
   */
  private long snapshotIndex = Long.MAX_VALUE;

  /**
   * The highest reading of the follower's clock in a reply, or null if there was none since it
   * started. The follower's clock is never behind it.
   */
  private @Nullable Long clockNanos;

  /** The newest state machine version that the follower supports. A restart resets it to 0. */
  private int version;

  private ResultAgreement results = ResultAgreement.UNKNOWN;

  /**
   * The last entry that the follower has accepted while a reader waited there. It is 0 if there was
   * none, or if the follower has been told of that entry's commit.
   */
  long awaitedIndex;

  // --- the follower's condition

  /**
   * True from a restart of the follower until it has acknowledged {@link #matchIndex} again. While
   * it is true, the follower's copies do not count towards a commit.
   */
  private boolean restarted;

  /**
   * Whether the follower has refused an index that it had acknowledged. Only its restart clears the
   * flag, so the alarm is raised once for each of its processes.
   */
  private boolean contradicted;

  /** Whether the leader's newest configuration lists the follower as a witness. */
  private boolean witness;

  /**
   * The last result of {@link #keepsUp(long, long, long)}. While it is true for a voter, witnesses
   * get no entry that this voter has not stored.
   */
  private boolean keepsUp;

  /** The latency of the latest acknowledged append in {@link #inflight}, or 0 if there was none. */
  private long tookNanos;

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
   * slept and sent no heartbeats. A small value therefore does not prove recent contact, so reads
   * use {@link #ackedSentNanos} instead.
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

  public ResultAgreement results() {
    return results;
  }

  void results(ResultAgreement reported) {
    results = reported;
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
    results = new ResultAgreement(0, null, results.differsAt(), results.differs());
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
