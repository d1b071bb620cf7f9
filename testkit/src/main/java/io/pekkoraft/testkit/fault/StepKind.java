package io.pekkoraft.testkit.fault;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of steps in a random run. A step is a fault, or a request from a client or an operator.
 * The run counts the steps of each kind.
 */
public enum StepKind {
  COMMANDS(ClientFaults::commands),
  TRANSFER(ClientFaults::transfer),
  MEMBERS(World::changeMembers),
  READS(ClientFaults::reads),

  // network
  WEATHER(NetworkFaults::randomizeLinks),
  LAG(NetworkFaults::lag),
  BURST_LOSS(NetworkFaults::burstLoss),
  REPLAYED(NetworkFaults::replay),
  PARTITION(NetworkFaults::partition),
  LEADER_ISOLATED(NetworkFaults::isolateLeader),
  LEADER_DEAF(NetworkFaults::deafLeader),
  FOLLOWER_MUTE(NetworkFaults::muteFollower),
  ONE_WAY_CUT(NetworkFaults::oneWay),
  BRIDGE(NetworkFaults::bridge),
  CHAIN(NetworkFaults::chain),
  RING(NetworkFaults::ring),
  FLAPPING_LINK(NetworkFaults::flap),
  LEADER_STRANDED(NetworkFaults::strand),
  THROTTLED(NetworkFaults::throttle),
  CONNECTIONS_BROKEN(NetworkFaults::breakConnections),
  CONNECTIONS_SILENT(NetworkFaults::silenceConnections),

  // process
  CRASH(ProcessFaults::crash),
  QUICK_RESTART(ProcessFaults::quickRestart),
  POWER_LOSS(ProcessFaults::powerLoss),
  PAUSE(ProcessFaults::pause),
  AWAY(ProcessFaults::away),
  SLOW_APPLY(ProcessFaults::slowApply),
  SLOW_FOLLOWER(ProcessFaults::slowFollower),
  STATE_MACHINE_HANGS(ProcessFaults::hang),
  STATE_MACHINE_THROWS(ProcessFaults::stateMachineThrows),

  // disk
  WRITE_FAILS(DiskFaults::failWrite),
  DISK_FULL(DiskFaults::full),
  SLOW_DISK(DiskFaults::slow),
  HELD_DISK(DiskFaults::hold),
  DISK_HANGS(DiskFaults::hang),
  SNAPSHOT_REFUSED(DiskFaults::refuseSnapshots),
  SNAPSHOT_PART_UNREADABLE(DiskFaults::hideSnapshotParts),
  SNAPSHOT_PART_FLIPPED(DiskFaults::flipSnapshotParts),
  LOG_DAMAGED(DiskFaults::damage),
  DISK_WIPED(DiskFaults::wipe),

  // clock
  LATE_TIMERS(ClockFaults::lateTimers),
  CLOCK_STOPPED(ClockFaults::stopClock),

  // client and load
  CLIENT_RETRIES(ClientFaults::retries),
  OVERSIZED_COMMAND(ClientFaults::oversized),
  FLOOD(ClientFaults::flood),
  HUGE_COMMANDS(ClientFaults::huge),

  // messages
  OTHER_CLUSTER(ForeignMessages::otherCluster),
  OTHER_GROUP(ForeignMessages::otherGroup),
  OTHER_INCARNATION(ForeignMessages::otherIncarnation),
  OTHER_RECEIVER(ForeignMessages::otherReceiver),
  NON_MEMBER(ForeignMessages::nonMember),
  TERM_BOMB(ForeignMessages::termBomb),
  MALFORMED_FRAME(ForeignMessages::malformed),
  WRONG_VERSION(ForeignMessages::wrongVersion);

  @SuppressWarnings("ImmutableEnumChecker") // all faults are stateless method references
  private final Fault fault;

  StepKind(Fault fault) {
    this.fault = fault;
  }

  /** Returns false for requests that are part of normal operation. */
  public boolean isFault() {
    return this != COMMANDS && this != TRANSFER && this != MEMBERS && this != READS;
  }

  /**
   * Performs the step now.
   *
   * @param seed the seed for all random choices of the step
   * @return a description of the effect, or null if the step does not apply now, for example
   *     because there is no leader to isolate
   */
  public @Nullable String strike(World world, long seed) {
    return fault.strike(world, new SplittableRandom(seed));
  }
}
