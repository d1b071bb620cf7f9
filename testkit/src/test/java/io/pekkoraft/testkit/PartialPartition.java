package io.pekkoraft.testkit;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks liveness while some links stay cut. A leader that still reaches a quorum must keep its
 * term and keep committing (liveness property L7). If the leader reaches no quorum and some member
 * can win an election, a successor must be elected (L1) and must commit (L2) in time.
 */
final class PartialPartition {
  private static final int SECONDS = 60;

  /**
   * The wait before the links are cut. It lets delayed timers from earlier faults fire, and their
   * messages arrive.
   */
  private static final Duration SETTLED = Duration.ofSeconds(3);

  private final Simulator simulation;
  private final SplittableRandom random;

  PartialPartition(Simulator simulation, long seed) {
    this.simulation = simulation;
    this.random = new SplittableRandom(seed);
  }

  void check() {
    simulation.elapse(SETTLED);
    SimulatedMember leader = leader();
    cutSome(leader);
    holds(leader, SECONDS);
  }

  private SimulatedMember leader() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader()) {
        return node;
      }
    }
    throw simulation.invariants().violation("L1 a leader is elected", "there is none");
  }

  /** Cuts random links, but keeps the leader connected to a quorum in both directions. */
  private void cutSome(SimulatedMember leader) {
    int kept = 1 << leader.index();
    for (int left = simulation.configuration().quorum() - 1; left > 0; ) {
      SimulatedMember node = simulation.nodes().get(random.nextInt(simulation.nodes().size()));
      if ((kept >> node.index() & 1) == 0 && !node.isOut()) {
        kept |= 1 << node.index();
        left--;
      }
    }
    for (SimulatedMember from : simulation.nodes()) {
      for (SimulatedMember to : simulation.nodes()) {
        boolean needed =
            (from == leader && (kept >> to.index() & 1) != 0)
                || (to == leader && (kept >> from.index() & 1) != 0);
        if (from != to && !needed && random.nextBoolean()) {
          simulation.network().cutOneWay(from.index(), to.index());
        }
      }
    }
    simulation.noteWorld("stable partial partition");
  }

  /** Checks that the leader keeps its term for the given time, and commits in every second. */
  void holds(SimulatedMember leader, int seconds) {
    long term = leader.state().term();
    for (int second = 0; second < seconds; second++) {
      Operation operation = simulation.operations().propose(leader, 16, Duration.ofSeconds(1));
      simulation.elapse(Duration.ofSeconds(1));
      boolean stable =
          leader.kind() == RaftStatus.Role.LEADER
              && leader.state().term() == term
              && operation.isCommitted();
      if (!stable) {
        throw simulation
            .invariants()
            .violation(
                "L7 a leader that reaches a quorum stays the leader",
                leader + " led term " + term + "; " + operation);
      }
    }
  }

  // --- a leader that does not reach a quorum

  /** Returns whether a member has two-way links to a quorum, counting itself. */
  boolean reachesQuorum(SimulatedMember node) {
    return isQuorum(node, other -> true);
  }

  /**
   * Returns whether some member reaches a quorum whose logs are no newer than its own. If none
   * does, Raft cannot guarantee a leader.
   */
  boolean canAnybodyWin() {
    return simulation.nodes().stream()
        .filter(node -> !node.isOut())
        .anyMatch(node -> isQuorum(node, other -> last(other).compareTo(last(node)) <= 0));
  }

  private static LogPosition last(SimulatedMember node) {
    return node.state().log().last();
  }

  private boolean isQuorum(SimulatedMember node, Predicate<SimulatedMember> counts) {
    long reached =
        simulation.nodes().stream()
            .filter(other -> !other.isOut() && !isCut(node, other) && !isCut(other, node))
            .filter(counts)
            .count();
    return reached >= simulation.configuration().quorum();
  }

  private boolean isCut(SimulatedMember from, SimulatedMember to) {
    return simulation.network().link(from.index(), to.index()).cut;
  }

  /** Waits for a leader that reaches a quorum (L1), and for its first commit (L2). */
  SimulatedMember awaitLeader() {
    long begun = simulation.nowNanos();
    Duration longestElection = Duration.ofNanos(2 * simulation.electionTimeoutNanos());
    must("L1 a leader is elected", longestElection.multipliedBy(4), () -> leading() != null);
    Duration rest = longestElection.multipliedBy(5).minusNanos(simulation.nowNanos() - begun);
    must("L2 a command is committed", rest, () -> committing() != null);
    return Objects.requireNonNull(committing());
  }

  private void must(String what, Duration within, BooleanSupplier condition) {
    if (!simulation.await(condition, within)) {
      throw simulation.invariants().violation(what, "not within " + within);
    }
  }

  /**
   * Returns a leader that reaches a quorum, or null. A leader without a quorum is ignored, because
   * it will soon step down.
   */
  private @Nullable SimulatedMember leading() {
    return simulation.nodes().stream()
        .filter(node -> node.isLeader() && reachesQuorum(node))
        .findFirst()
        .orElse(null);
  }

  private @Nullable SimulatedMember committing() {
    SimulatedMember leader = leading();
    return leader == null || leader.running().leadership() == null ? null : leader;
  }
}
