package io.pekkoraft.role.replication;

import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** What a leader knows of one follower's log (Raft, Figure 2, "Volatile state on leaders"). */
public final class Progress {

  public enum Mode {
    /** It is not known where the logs meet: one append at a time. */
    PROBE,
    /** The logs meet: appends are sent ahead of their answers, in a window. */
    REPLICATE,
    /** What the follower needs is no longer in the log: the snapshot is sent in parts. */
    SNAPSHOT
  }

  /** An append that is not acknowledged yet. */
  private record Sent(long lastIndex, long atNanos) {}

  public final NodeId follower;

  /** Of another one nothing is known that this one has acknowledged. */
  public final long incarnation;

  private final Deque<Sent> inflight = new ArrayDeque<>();
  private Mode mode = Mode.PROBE;
  private long matchIndex;
  private long nextIndex;
  private long appliedIndex;
  private @Nullable Long clockNanos;
  private int version;

  /** Up to here its commands have had the results of the leader's, as far as was compared. */
  private long agreedIndex;

  /** They have not up to here; 0 if they have. */
  private long differsBy;

  private long differsAt;

  /** Whether it or the leader has no hash to compare, so that it is sent each result. */
  private boolean needsSingles;

  /** All heartbeats since {@link #singlesNanos} have had the results up to here; or 0. */
  private long singlesThrough;

  private long singlesNanos;
  private long tookNanos;
  private boolean probeOut;
  private boolean probesKnownMatch;
  private boolean restarted;
  private boolean contradicted;
  private long appendSentNanos;
  private long ackedSentNanos;
  private long wokeNanos;
  private long beatNanos;

  /** What the first heartbeat shows that the timer has sent since the newest append. */
  private long lookNanos;

  /** From where on the log is being read back for it; 0 if it is not. */
  private long readFrom;

  private @Nullable SnapshotDelivery delivery;
  private long snapshotIndex = Long.MAX_VALUE;
  private boolean witness;
  private boolean keepsUp;
  private long movedNanos;

  /**
   * @param nextIndex the first guess: the leader's end
   * @param neverNanos a time so long ago that an acknowledgement of then counts for nothing
   */
  Progress(Member follower, long nextIndex, long neverNanos) {
    this.follower = follower.id();
    this.incarnation = follower.incarnation();
    this.nextIndex = nextIndex;
    this.appendSentNanos = neverNanos;
    this.ackedSentNanos = neverNanos;
    this.wokeNanos = neverNanos;
    this.beatNanos = neverNanos;
    this.lookNanos = neverNanos;
    this.movedNanos = neverNanos;
  }

  public Mode mode() {
    return mode;
  }

  /** Whether it is sent entries without payload, and snapshots without state. */
  public boolean isWitness() {
    return witness;
  }

  void isWitness(boolean so) {
    witness = so;
  }

  /**
   * Whether it answers, has been sent all of the log, and gets on with that. A follower that has
   * kept up is given time: for so long it may get nowhere.
   */
  boolean keepsUp(long nowNanos, long lastIndex, long patienceNanos) {
    if (matchIndex >= lastIndex) {
      movedNanos = nowNanos;
    }
    keepsUp |= hasCaughtUp(lastIndex);
    keepsUp &= nowNanos - movedNanos < patienceNanos && quietNanos(nowNanos) < patienceNanos;
    return keepsUp;
  }

  public long matchIndex() {
    return matchIndex;
  }

  /**
   * What counts for a commit: nothing of a restarted follower, until it has confirmed what it had
   * acknowledged before.
   */
  long countedIndex() {
    return restarted ? 0 : matchIndex;
  }

  long nextIndex() {
    return nextIndex;
  }

  /** What the newest append shows; a time long ago if there was none. */
  long appendSentNanos() {
    return appendSentNanos;
  }

  /** Send time of the latest message that this follower acknowledged. */
  public long ackedSentNanos() {
    return ackedSentNanos;
  }

  /**
   * For how long this follower has acknowledged nothing, without the time that it slept. This
   * proves nothing, so leases and reads use {@link #ackedSentNanos}.
   */
  public long quietNanos(long nowNanos) {
    return nowNanos - LeaderClock.later(ackedSentNanos, wokeNanos);
  }

  /** The leader wakes, and this follower has slept since its last acknowledgement. */
  public void wakes(long nowNanos) {
    wokeNanos = nowNanos;
    movedNanos = nowNanos;
  }

  void contact(long sentNanos) {
    if (sentNanos - ackedSentNanos > 0) {
      ackedSentNanos = sentNanos;
    }
  }

  boolean maySend(int maxInflight) {
    return switch (mode) {
      case PROBE -> !probeOut;
      case REPLICATE -> inflight.size() < maxInflight;
      case SNAPSHOT -> false;
    };
  }

  /** A heartbeat by whose answer it is seen whether an append was lost. */
  void beat(long nowNanos) {
    beatNanos = nowNanos;
    if (lookNanos - appendSentNanos < 0) {
      lookNanos = nowNanos;
    }
  }

  /** Send time of the newest of those heartbeats. */
  long beatNanos() {
    return beatNanos;
  }

  void sent(long lastIndex, long nowNanos) {
    appendSentNanos = nowNanos;
    lookNanos = beatNanos;
    if (mode == Mode.PROBE) {
      probeOut = true;
      probesKnownMatch = nextIndex - 1 == matchIndex;
    } else {
      nextIndex = lastIndex + 1;
      inflight.addLast(new Sent(lastIndex, nowNanos));
    }
  }

  /**
   * The follower's log on disk matches up to {@code index}. Never takes anything back.
   *
   * @return true if that is news
   */
  boolean matched(long index, long nowNanos) {
    while (!inflight.isEmpty() && inflight.getFirst().lastIndex() <= index) {
      tookNanos = nowNanos - inflight.removeFirst().atNanos();
    }
    restarted &= index < matchIndex;
    boolean news = index > matchIndex;
    movedNanos = news ? nowNanos : movedNanos;
    matchIndex = Math.max(matchIndex, index);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    return news;
  }

  /** For how long the oldest append that is under way has waited for the follower's disk. */
  public long waitingNanos(long nowNanos) {
    return inflight.isEmpty() ? 0 : nowNanos - inflight.getFirst().atNanos();
  }

  /** How long the append took that was acknowledged last. */
  public long tookNanos() {
    return tookNanos;
  }

  /** How far the follower's state machine was when it said so last. */
  public long appliedIndex() {
    return appliedIndex;
  }

  void applied(long index) {
    appliedIndex = index;
  }

  /** The newest version that its state machine knows; 0 while its present run has not said so. */
  int version() {
    return version;
  }

  void version(int newest) {
    version = newest;
  }

  /**
   * @param same whether its results up to this entry are those of the leader
   */
  void compared(long index, boolean same) {
    agreedIndex = same ? index : agreedIndex;
    differsBy = same ? 0 : index;
    needsSingles = false;
    singlesThrough = 0;
  }

  /** Its answer to the heartbeat of this time has no hash that the leader could compare. */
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

  /** Whether heartbeats have yet to find out if, or where, its results differ from the leader's. */
  public boolean isLookingForDifference() {
    return differsAt == 0 && (differsBy != 0 || (needsSingles && agreedIndex < appliedIndex()));
  }

  long agreedIndex() {
    return agreedIndex;
  }

  long differsBy() {
    return differsBy;
  }

  /** The first command that has had another result than the leader's, as it says; 0 for none. */
  public long differsAt() {
    return differsAt;
  }

  void differsAt(long index) {
    differsAt = index;
  }

  /** The newest that the follower's present run has said of its clock; null if nothing. */
  @Nullable Long clockNanos() {
    return clockNanos;
  }

  void clock(long nanos) {
    clockNanos = clockNanos == null || nanos - clockNanos > 0 ? nanos : clockNanos;
  }

  /** An append was accepted: the logs meet. */
  void accepted() {
    if (mode == Mode.PROBE) {
      nextIndex = matchIndex + 1;
      mode = Mode.REPLICATE;
      inflight.clear();
    }
  }

  /**
   * True if a refusal of the append after {@code previousIndex} is about what was sent last, not
   * about something older.
   */
  boolean isRefused(long previousIndex) {
    return switch (mode) {
      case PROBE -> previousIndex == nextIndex - 1;
      case REPLICATE -> previousIndex > matchIndex && previousIndex < nextIndex;
      case SNAPSHOT -> false;
    };
  }

  /**
   * True if the follower refuses the probe sent last, though that began where it had already
   * acknowledged the log. No order of messages explains this.
   */
  boolean contradicts(long previousIndex, long sentNanos) {
    return mode == Mode.PROBE
        && probesKnownMatch
        && sentNanos == appendSentNanos
        && previousIndex == matchIndex;
  }

  /** The follower has restarted, and has confirmed nothing yet. */
  void restarted() {
    restarted = true;
    contradicted = false;
    clockNanos = null;
    version = 0;
    compared(0, true);
  }

  /**
   * @return true if this run was not yet found to contradict what it had acknowledged
   */
  boolean contradicted() {
    boolean first = !contradicted;
    contradicted = true;
    return first;
  }

  /**
   * Two processes have acknowledged in the follower's name: none of it says what either has.
   *
   * @param index where to look first, as after an election
   */
  void forget(long index) {
    matchIndex = 0;
    probeAt(index);
  }

  /** Looks for where the logs meet, from {@code index} on; never below what is known to match. */
  void probeAt(long index) {
    mode = Mode.PROBE;
    probeOut = false;
    probesKnownMatch = false; // nothing is probed until the next append is sent
    nextIndex = Math.max(index, matchIndex + 1);
    inflight.clear();
    delivery = null;
  }

  /**
   * A heartbeat has been answered. Only what the timer has sent since the newest append tells: one
   * that was sent for a read may have overtaken that append.
   *
   * @param lastIndex up to where the follower has found the logs to match, durably or not
   * @return true if an append has been lost, or what the follower knew of the match
   */
  boolean lostSomething(long heartbeatSentNanos, long lastIndex) {
    if (lookNanos - appendSentNanos < 0 || heartbeatSentNanos - lookNanos < 0) {
      return false;
    }
    return switch (mode) {
      case PROBE -> probeOut;
      case REPLICATE -> lastIndex < nextIndex - 1;
      case SNAPSHOT -> false;
    };
  }

  /** From where on the log is being read back from the journal, to be sent; 0 if it is not. */
  long readFrom() {
    return readFrom;
  }

  void readFrom(long index) {
    readFrom = index;
  }

  /** Whether it has been sent all of the log. */
  boolean hasCaughtUp(long lastIndex) {
    return mode == Mode.REPLICATE && nextIndex > lastIndex;
  }

  // --- snapshot

  void startSnapshot(SnapshotDelivery started) {
    mode = Mode.SNAPSHOT;
    inflight.clear();
    startState(started);
  }

  /** The snapshot is sent beside the log, for the sake of the state alone. */
  void startState(SnapshotDelivery started) {
    delivery = started;
  }

  void endState() {
    delivery = null;
  }

  /** Up to where the follower's newest snapshot goes; beyond everything while nobody knows. */
  long snapshotIndex() {
    return snapshotIndex;
  }

  void snapshotIndex(long index) {
    snapshotIndex = index;
  }

  /** The snapshot that is on its way to the follower; null if there is none. */
  public @Nullable SnapshotDelivery delivery() {
    return delivery;
  }
}
