package io.pekkoraft.testkit;

import io.pekkoraft.testkit.Counters.Kind;
import io.pekkoraft.testkit.fault.StepKind;
import java.util.List;

/**
 * Lists the faults that the library must tolerate. Each row names either the counters that prove
 * that the simulation has injected the fault, or the other tests that cover the fault. The number
 * at the start of a row is the category of its fault.
 */
final class FaultModel {

  /**
   * A fault and the evidence that it is tested.
   *
   * @param counters the counters of the fault, each of which must reach a minimum over all random
   *     runs; empty if the fault is not simulated
   * @param elsewhere for a fault that is not simulated, the tests that cover it or the reason why
   *     there are none
   */
  record Row(String fault, List<Enum<?>> counters, String elsewhere) {}

  private FaultModel() {}

  private static Row here(String fault, Enum<?>... counters) {
    return new Row(fault, List.of(counters), "");
  }

  private static Row elsewhere(String fault, String where) {
    return new Row(fault, List.of(), where);
  }

  static final List<Row> ROWS =
      List.of(
          here("1.1 messages are lost", Kind.DROPPED, StepKind.WEATHER),
          here(
              "1.1 messages are late by up to 10 s",
              Kind.DELAYED_5_S,
              StepKind.LAG,
              StepKind.REPLAYED),
          here("1.1 messages come twice, or three times", Kind.DUPLICATED, Kind.TRIPLED),
          here("1.1 messages overtake each other", Kind.REORDERED),
          here(
              "1.1 a leader is deaf: it receives no messages",
              StepKind.LEADER_DEAF,
              Kind.ABDICATION),
          here("1.1 a follower is mute: its messages are lost", StepKind.FOLLOWER_MUTE),
          here("1.1 links are cut one way", StepKind.ONE_WAY_CUT),
          here("1.1 partitions", StepKind.PARTITION, StepKind.LEADER_ISOLATED),
          here("1.1 partial partition with a bridge", StepKind.BRIDGE),
          here("1.1 chains and rings", StepKind.CHAIN, StepKind.RING),
          here("1.1 flapping links", StepKind.FLAPPING_LINK),
          here("1.1 a new boot id at the same address", StepKind.QUICK_RESTART, Kind.OTHER_LIFE),
          elsewhere("1.1 Artery's quarantine", "real systems: RealClusterTest, StockSystems"),
          here("1.1 a queue overflows", StepKind.BURST_LOSS),
          here("1.1 connections break", StepKind.CONNECTIONS_BROKEN, Kind.CONNECTION_CLOSED),
          here("1.1 connections are silent, or half open", StepKind.CONNECTIONS_SILENT),
          here("1.2 crash", StepKind.CRASH, Kind.CRASH, Kind.RESTART),
          elsewhere("1.2 crash between two calls of the storage", "WalCrashPointTest"),
          here("1.2 pause of 0.1 to 30 s", StepKind.PAUSE, Kind.PAUSE),
          here("1.2 a machine is off for long", StepKind.AWAY, Kind.AUTOPILOT_CHANGE),
          here("1.2 slow state machine", StepKind.SLOW_APPLY),
          here("1.2 state machine throws", StepKind.STATE_MACHINE_THROWS, Kind.POISONED),
          elsewhere("1.2 fatal error of the JVM", "FatalErrorTest, ErrorAtStartIT"),
          elsewhere("1.2 the actor is restarted", "RaftNodeTest: the actor stops instead"),
          here("1.3 a write fails", StepKind.WRITE_FAILS, Kind.STORAGE_FAILURE),
          here("1.3 disk full", StepKind.DISK_FULL, Kind.DISK_FULL_HIT),
          here("1.3 a snapshot cannot be written", Kind.SNAPSHOT_NOT_TAKEN),
          here("1.3 the last write is torn", Kind.WRITE_LOST_AT_CRASH, Kind.WRITE_KEPT_AT_CRASH),
          here("1.3 damage of the log", StepKind.LOG_DAMAGED, Kind.DAMAGE_FOUND),
          elsewhere(
              "1.3 any damage to any byte, including the stored term and vote",
              "WalDamageTest, WalSalvageTest, WalBitFlipTest"),
          elsewhere(
              "1.3 a snapshot or a part of the log is lost",
              "SnapshotFilesTest, JournalRefusalTest"),
          here("1.3 damage of a snapshot that is sent", Kind.PART_FLIPPED, Kind.PARTS_REFUSED),
          here("1.3 a snapshot that is sent cannot be read", Kind.PART_UNREADABLE),
          elsewhere("1.3 directory not synced, misdirected write", "WalCrashPointTest"),
          here("1.3 slow disk", StepKind.SLOW_DISK, StepKind.HELD_DISK),
          here("1.3 power loss on all at once", StepKind.POWER_LOSS),
          here("1.3 lost log", StepKind.DISK_WIPED, Kind.READMISSION),
          elsewhere("1.4 the wall clock jumps", "ArchitectureTest: roles read no clock"),
          elsewhere("1.4 excessive clock drift is reported", "not implemented: no warning exists"),
          here("1.4 clock drift within the bound", Kind.DRIFT_WITHIN_BOUND),
          here(
              "1.4 clock drift beyond the bound, and stopped clocks",
              Kind.DRIFT_BEYOND_BOUND,
              StepKind.CLOCK_STOPPED),
          here("1.4 a restarted voter refuses its vote", Kind.HELD_OFF_AFTER_START),
          here("1.4 timers are late", StepKind.LATE_TIMERS, Kind.TIMER_LATE),
          here("1.5 retries without a session", StepKind.CLIENT_RETRIES, Kind.RETRIED),
          here("1.5 sessions", Kind.SESSION_RETRIED, Kind.SESSION_OVER),
          elsewhere("1.5 slow consumers", "not simulated: the protocol simulator has no watches"),
          here("1.5 oversized command", StepKind.OVERSIZED_COMMAND, Kind.TOO_LARGE),
          elsewhere(
              "1.5 command that cannot be read",
              "the library does not decode commands; see 1.2, state machine throws"),
          here("1.5 malformed message", StepKind.MALFORMED_FRAME, Kind.MALFORMED_DROPPED),
          here(
              "1.5 other cluster, group, incarnation, boot id, non-member",
              StepKind.OTHER_CLUSTER,
              StepKind.OTHER_GROUP,
              StepKind.OTHER_INCARNATION,
              StepKind.OTHER_RECEIVER,
              StepKind.NON_MEMBER,
              Kind.FOREIGN_DROPPED),
          here("1.5 wrong version", StepKind.WRONG_VERSION),
          here("3 a term that would block the group", StepKind.TERM_BOMB, Kind.ABSURD_TERM),
          here("1.6 leadership is moved", StepKind.TRANSFER, Kind.TRANSFERRED),
          here("1.6 an old backup on one member", Kind.OLDER_COPY),
          here("1.6 a second process runs on a copy of a member's disk", Kind.SECOND_PROCESS),
          here("1.6 preferred leaders", Kind.PREFERRED),
          here("1.6 changes of members", StepKind.MEMBERS, Kind.MEMBERS_CHANGED),
          here("1.7 overload", StepKind.FLOOD, Kind.OVERLOADED),
          here("1.7 a partitioned leader receives commands", StepKind.LEADER_STRANDED),
          here("1.7 huge entries", StepKind.HUGE_COMMANDS),
          here("1.7 slow follower", StepKind.SLOW_FOLLOWER),
          elsewhere("1.7 thousands of groups", "not in one group's simulation"));

  /**
   * The situations that must occur in the full set of random runs. The invariants prove nothing
   * about a situation that never occurs.
   */
  static final List<Kind> SITUATIONS =
      List.of(
          Kind.PRE_VOTE_ROUND,
          Kind.HELD_OFF,
          Kind.ELECTION,
          Kind.ELECTION_LOST,
          Kind.ELECTED_BY_TRANSFER,
          Kind.TRANSFER_ABORTED,
          Kind.TRANSFER_REFUSED,
          Kind.CONFLICT,
          Kind.TRUNCATION,
          Kind.SNAPSHOT_TAKEN,
          Kind.SNAPSHOT_BESIDE,
          Kind.UNLOADED_READ,
          Kind.STATE_HELD,
          Kind.STATE_OLDER,
          Kind.SNAPSHOT_INSTALLED,
          Kind.SNAPSHOT_OVER_TAIL,
          Kind.FETCH_FROM_FOLLOWER,
          Kind.MANY_PARTS_RECEIVED,
          Kind.HINDERED_BY_APPLYING,
          Kind.SEVERAL_LOST,
          Kind.SKIPPED,
          Kind.SESSION_ANSWERED,
          Kind.SESSION_RETRIED,
          Kind.SESSION_OVER,
          Kind.TIMER_DUE,
          Kind.EFFECT_BEGUN,
          Kind.STATE_MADE_ANEW,
          Kind.STATE_TAKEN,
          Kind.ACKNOWLEDGED,
          Kind.REFUSED,
          Kind.INDETERMINATE,
          Kind.READ_REFUSED,
          Kind.READ_LINEARIZABLE,
          Kind.READ_BY_LEASE,
          Kind.READ_AT_MOST,
          Kind.READ_NOT_BEFORE,
          Kind.READ_LOCAL,
          Kind.READ_AT_LEADER,
          Kind.READ_AT_FOLLOWER,
          Kind.READ_AT_LEARNER);
}
