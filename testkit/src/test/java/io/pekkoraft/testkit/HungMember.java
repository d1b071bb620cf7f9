package io.pekkoraft.testkit;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Checks the liveness property L8: while one member's disk or state machine hangs, a healthy
 * majority keeps committing, even when the writes exceed the log's size limit.
 */
final class HungMember {
  private static final int LOG_SIZES_WRITTEN = 6;
  private static final int MAX_LOG_SIZES_RETAINED = 4;
  private static final int MAX_COMMAND_BYTES = 16 * 1024;
  private static final Duration GAP = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long LONGEST_NANOS = 30_000_000_000L;

  /**
   * The longest allowed time without a commit, in election timeouts. It leaves time for a handover,
   * for an election if the handover fails, and for the first commit.
   */
  private static final int LONGEST_GAP_ELECTION_TIMEOUTS = 10 + 8;

  private final Simulator simulation;
  private final SplittableRandom random;

  HungMember(Simulator simulation, long seed) {
    this.simulation = simulation;
    this.random = new SplittableRandom(seed);
  }

  /** Runs the scenario on a healthy group, and then releases the hung member. */
  void check() {
    awaitLostStates();
    SimulatedMember hung = chooseMember();
    long healthy =
        simulation.nodes().stream().filter(node -> node != hung && !node.isOut()).count();
    if (hung.isOut() || healthy < simulation.configuration().quorum()) {
      return;
    }
    int what = random.nextInt(3);
    simulation.noteWorld((what == 0 ? "disk" : what == 1 ? "state machine" : "both") + " hang");
    if (what != 1) {
      hung.running().storage().holdWrites();
    }
    if (what != 0) {
      hung.running().hangStateMachine(true);
    }
    write(hung);
    if (what == 1) {
      requireAnswers(hung);
    }
    hung.running().storage().releaseWrites();
    hung.running().hangStateMachine(false);
  }

  /**
   * Waits until the members that have lost their state machine's database have fetched the state
   * again. The member that is about to hang may be the only one that can send it.
   */
  private void awaitLostStates() {
    Invariants invariants = Invariants.of(simulation);
    long committed = invariants.commits().index();
    for (SimulatedMember node : simulation.nodes()) {
      if (simulation.workload().mayLoseState(node)
          && !simulation.await(
              () -> node.isOut() || invariants.appliedIndex(node) >= committed,
              Duration.ofNanos(LONGEST_NANOS))) {
        throw invariants.violation("L3 all members converge", node.id() + " has no state");
      }
    }
  }

  /** Prefers the leader, because a hung leader is the hardest case. */
  private SimulatedMember chooseMember() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader() && random.nextInt(4) > 0) {
        return node;
      }
    }
    return simulation.nodes().get(random.nextInt(simulation.nodes().size()));
  }

  /** Checks that a member still answers the leader while its state machine hangs. */
  void requireAnswers(SimulatedMember hung) {
    boolean follows =
        simulation.await(
            () -> hung.isLeader() || simulation.nodes().stream().anyMatch(n -> hears(n, hung)),
            Duration.ofNanos(4 * simulation.electionTimeoutNanos()));
    if (!follows) {
      throw simulation
          .invariants()
          .violation("L8 a member whose state machine hangs answers", "not " + hung.id());
    }
  }

  private static boolean hears(SimulatedMember leader, SimulatedMember member) {
    return leader.isLeader()
        && leader.status().progress().stream()
            .anyMatch(known -> known.member().equals(member.id()) && known.answers());
  }

  /** Checks that a hung member keeps only a bounded amount of log in memory. */
  void requireBounded(SimulatedMember hung) {
    NodeSettings settings = simulation.settings();
    long most =
        (MAX_LOG_SIZES_RETAINED * settings.retainedLogBytes())
            + (settings.maxAppendEntries() * LogEntry.heapBytes(0))
            + settings.maxAppendBytes()
            + settings.maxCommandBytes();
    long kept = hung.state().log().retainedBytes();
    if (kept > most && hung.stoppedAt() == 0) {
      throw simulation
          .invariants()
          .violation("I31 what a member has yet to apply is bounded", kept + " B");
    }
  }

  private void write(SimulatedMember hung) {
    int bytes = Math.min(simulation.settings().maxCommandBytes(), MAX_COMMAND_BYTES);
    long fullNanos =
        LOG_SIZES_WRITTEN * simulation.settings().retainedLogBytes() / bytes * GAP.toNanos();
    long end = simulation.nowNanos() + Math.min(fullNanos, LONGEST_NANOS) + longestGapNanos();
    long committedNanos = simulation.nowNanos();
    List<Operation> open = new ArrayList<>();
    while (simulation.nowNanos() < end) {
      for (SimulatedMember node : simulation.nodes()) {
        if (node.isLeader()) {
          open.add(simulation.operations().propose(node, bytes, TIMEOUT));
        }
      }
      simulation.elapse(GAP);
      requireBounded(hung);
      if (open.stream().anyMatch(Operation::isCommitted)) {
        committedNanos = simulation.nowNanos();
      }
      open.removeIf(operation -> operation.outcome() != null);
      long gapNanos = simulation.nowNanos() - committedNanos;
      if (gapNanos > longestGapNanos()) {
        throw simulation
            .invariants()
            .violation(
                "L8 a group with a healthy majority accepts writes",
                "none for " + gapNanos / 1_000_000 + " ms");
      }
    }
  }

  private long longestGapNanos() {
    return LONGEST_GAP_ELECTION_TIMEOUTS * simulation.electionTimeoutNanos();
  }
}
