package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.fault.StepKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.annotation.InternalApi;

/**
 * Counts the faults and protocol events of a run. Use it to check that a random test really
 * exercised what it was meant to.
 */
@StableApi
public final class Counters {

  /** The kinds of faults and protocol events that are counted. */
  public enum Kind {
    /** A process crashed. */
    CRASH,
    /** A process was restarted, either as a random fault or when the test ended all faults. */
    RESTART,
    /** A write that was in progress during a crash reached the disk. */
    WRITE_KEPT_AT_CRASH,
    /** A write that was in progress during a crash was lost. */
    WRITE_LOST_AT_CRASH,
    /** A log write failed because of an injected fault. */
    STORAGE_FAILURE,
    /** A process was paused. */
    PAUSE,
    /** The network dropped a message. */
    DROPPED,
    /** The network duplicated a message. */
    DUPLICATED,
    /** A message overtook an earlier one. */
    REORDERED,
    /** A message was delayed by 5 s or more. */
    DELAYED_5_S,
    /** A member began a pre-vote round. */
    PRE_VOTE_ROUND,
    /**
     * A member refused a vote or pre-vote, because it had just started or just heard from a leader.
     */
    HELD_OFF,
    /** A member became a candidate. */
    ELECTION,
    /** A candidate gave up without being elected. */
    ELECTION_LOST,
    /** A leader stepped down without having seen a higher term. */
    ABDICATION,
    /** A leadership transfer was requested. */
    TRANSFER,
    /** A leadership transfer succeeded. */
    TRANSFERRED,
    /** A leadership transfer was refused. */
    TRANSFER_REFUSED,
    /** A leadership transfer was aborted. */
    TRANSFER_ABORTED,
    /** A member became the leader through a transfer. */
    ELECTED_BY_TRANSFER,
    /** A follower rejected an append. */
    CONFLICT,
    /** A member truncated its log. */
    TRUNCATION,
    /** A member took a snapshot. */
    SNAPSHOT_TAKEN,
    /** A member wrote a snapshot in the background. */
    SNAPSHOT_BESIDE,
    /** A member had to read log entries from disk, although they are newer than its snapshot. */
    UNLOADED_READ,
    /** An entry was not applied, because the state machine's database already included it. */
    STATE_HELD,
    /** A state machine's database lost its most recently saved changes. */
    STATE_OLDER,
    /** A member installed a snapshot from another member. */
    SNAPSHOT_INSTALLED,
    /** A snapshot replaced a log that extended beyond the snapshot's index. */
    SNAPSHOT_OVER_TAIL,
    /** A member fetched a snapshot from a member other than the leader. */
    FETCH_FROM_FOLLOWER,
    /** A member received a large snapshot in many parts. */
    MANY_PARTS_RECEIVED,
    /** A member reported that its state machine had fallen behind. */
    HINDERED_BY_APPLYING,
    /** A member dropped a message that was addressed to an earlier start of its process. */
    OTHER_LIFE,
    /** A client was told that its command was committed. */
    ACKNOWLEDGED,
    /** A client was told that its command had no effect. */
    REFUSED,
    /** A client was told that the outcome of its command was unknown. */
    INDETERMINATE,
    /** The network sent a third copy of a message. */
    TRIPLED,
    /** A member learned that a peer had closed its connection. */
    CONNECTION_CLOSED,
    /** A client retried a command through another member. */
    RETRIED,
    /** A command was refused because it was too large. */
    TOO_LARGE,
    /** A command was refused because the member was overloaded. */
    OVERLOADED,
    /** A state machine threw an injected exception. */
    POISONED,
    /** A member skipped a command at an operator's request. */
    SKIPPED,
    /** A command in a client session was committed. */
    SESSION_ANSWERED,
    /** A command in a client session was retried. */
    SESSION_RETRIED,
    /** A command was rejected because its session had ended. */
    SESSION_OVER,
    /** A timer of a state machine fired. */
    TIMER_DUE,
    /** A state machine began to carry out a side effect. */
    EFFECT_BEGUN,
    /** A leader appended a configuration entry. */
    MEMBERS_STEP,
    /** A requested membership change succeeded. */
    MEMBERS_CHANGED,
    /** A requested membership change was refused. */
    MEMBERS_REFUSED,
    /** The group was asked to readmit a member that had lost its data. */
    READMISSION,
    /**
     * A member lost its disk while another voter had not yet recovered from losing its own data.
     */
    SEVERAL_LOST,
    /** A member was started from an older copy of its disk. */
    OLDER_COPY,
    /** A second process ran with the id of a member. */
    SECOND_PROCESS,
    /** A leader changed the membership automatically. */
    AUTOPILOT_CHANGE,
    /** A leader began to transfer its leadership to a preferred member. */
    PREFERRED,
    /** A state machine was rolled back to a snapshot. */
    STATE_MADE_ANEW,
    /**
     * A state machine that had stopped at a failing command resumed from a snapshot that covers
     * that command.
     */
    STATE_TAKEN,
    /** A write failed because the disk was full. */
    DISK_FULL_HIT,
    /** A snapshot could not be written. */
    SNAPSHOT_NOT_TAKEN,
    /** A part of a snapshot could not be read. */
    PART_UNREADABLE,
    /** A part of a snapshot was read with a flipped bit. */
    PART_FLIPPED,
    /** A received snapshot was discarded because its hash was wrong. */
    PARTS_REFUSED,
    /** A member failed because its log was damaged. */
    DAMAGE_FOUND,
    /** A member dropped a message that named the wrong group, sender or receiver. */
    FOREIGN_DROPPED,
    /** The decoder rejected a corrupt message. */
    MALFORMED_DROPPED,
    /** A member raised an alarm about a message whose term was implausibly high. */
    ABSURD_TERM,
    /**
     * A member refused a vote or pre-vote soon after it started, before it had heard from any
     * leader.
     */
    HELD_OFF_AFTER_START,
    /** A timer was made to fire late. */
    TIMER_LATE,
    /** The clocks of a run drifted within the configured bound. */
    DRIFT_WITHIN_BOUND,
    /** The clocks of a run drifted beyond the configured bound. */
    DRIFT_BEYOND_BOUND,
    /** A read was answered. */
    READ_ANSWERED,
    /** A read was refused or timed out. */
    READ_REFUSED,
    /** A linearizable read was answered. */
    READ_LINEARIZABLE,
    /** A lease read was answered. */
    READ_BY_LEASE,
    /** A read that limits how stale the state may be was answered. */
    READ_AT_MOST,
    /** A read that requires the state to have reached a given log index was answered. */
    READ_NOT_BEFORE,
    /** A local read was answered. */
    READ_LOCAL,
    /** The leader answered a read. */
    READ_AT_LEADER,
    /** A voter other than the leader answered a read. */
    READ_AT_FOLLOWER,
    /** A learner answered a read. */
    READ_AT_LEARNER
  }

  /** A mutable counter, which avoids boxing. */
  private static final class Count {
    private long value;
  }

  private final Map<Kind, Count> counts = new EnumMap<>(Kind.class);
  private final Map<StepKind, Count> steps = new EnumMap<>(StepKind.class);

  public Counters() {
    for (Kind kind : Kind.values()) {
      counts.put(kind, new Count());
    }
    for (StepKind kind : StepKind.values()) {
      steps.put(kind, new Count());
    }
  }

  private static <K extends Enum<K>> void add(Map<K, Count> to, K kind, long number) {
    Count count = to.get(kind);
    if (count != null) {
      count.value += number;
    }
  }

  private static <K extends Enum<K>> long valueOf(Map<K, Count> from, K kind) {
    Count count = from.get(kind);
    return count == null ? 0 : count.value;
  }

  public void add(Kind kind) {
    add(counts, kind, 1);
  }

  /**
   * Counts a step of a random run, such as an injected fault. Only steps that actually took effect
   * are counted.
   */
  @InternalApi
  public void add(StepKind kind) {
    add(steps, kind, 1);
  }

  /** Adds the counts of another run to these. */
  public void addAll(Counters other) {
    other.counts.forEach((kind, count) -> add(counts, kind, count.value));
    other.steps.forEach((kind, count) -> add(steps, kind, count.value));
  }

  public long get(Kind kind) {
    return valueOf(counts, kind);
  }

  /** Returns the count of a {@link Kind} or a {@link StepKind}. */
  long get(Enum<?> counter) {
    return counter instanceof Kind kind ? get(kind) : valueOf(steps, (StepKind) counter);
  }

  @Override
  public String toString() {
    List<String> all = new ArrayList<>();
    steps.forEach((kind, count) -> all.add(kind + " steps " + count.value));
    counts.forEach((kind, count) -> all.add(kind + " " + count.value));
    return String.join(", ", all);
  }
}
