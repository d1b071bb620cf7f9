package io.pekkoraft.testkit.fault;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import io.pekkoraft.testkit.workload.ReplicatedBytes;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Checks that a group recovers after all faults have ended (liveness rules L1 to L6). A leader must
 * be elected, a command must be committed, and all members must converge. Each step has a time
 * limit, and the term may grow by at most 3. Members that have lost their data are ignored.
 */
public final class Recovery {
  private static final long PROBE_GAP_NANOS = 200_000_000;

  private final Simulator simulation;
  private final CatchingUp catchingUp;
  private long nextProbeNanos;

  public Recovery(Simulator simulation) {
    this.simulation = simulation;
    this.catchingUp = new CatchingUp(simulation);
  }

  /**
   * @param stopClients stops the clients' requests, so that the members can converge. It is called
   *     as soon as the group has committed a command again
   */
  public void check(Runnable stopClients) {
    long healed = simulation.nowNanos();
    // Messages may still be waiting for members that were paused, and a forged one among them may
    // have a higher term. So deliver those messages first, and only then read the highest term.
    simulation.runUntil(healed);
    long termBefore = Math.max(highestTerm(), Invariants.of(simulation).elections().highestTerm());
    long rounds = 4 * roundFactor();
    Duration longestElection = Duration.ofNanos(2 * simulation.electionTimeoutNanos());
    must("L1 a leader is elected", longestElection.multipliedBy(rounds), this::hasLeader);
    List<Operation> probes = new ArrayList<>();
    Duration rest =
        longestElection.multipliedBy(rounds + 1).minusNanos(simulation.nowNanos() - healed);
    must("L2 a command is committed", rest, () -> isCommitted(probes));
    stopClients.run();
    must(
        "L3 all members converge",
        Duration.ofSeconds(30),
        () -> {
          catchingUp.look();
          return isConverged();
        });
    long grown = highestTerm() - termBefore;
    if (grown > 3) {
      throw simulation
          .invariants()
          .violation("L4 few terms are needed", "term " + termBefore + " grew by " + grown);
    }
    must("L5 no client waits beyond its deadline", Duration.ofSeconds(5), this::allAnswered);
  }

  private void must(String what, Duration within, BooleanSupplier condition) {
    if (!simulation.await(condition, within)) {
      throw simulation.invariants().violation(what, "not within " + within);
    }
  }

  /**
   * Returns the largest factor by which any member has lengthened the timeouts of its elections.
   * Members do that after slow replies, and keep the longer timeouts until there is a leader.
   */
  private long roundFactor() {
    return simulation.nodes().stream().mapToLong(SimulatedMember::roundFactor).max().orElse(1);
  }

  private long highestTerm() {
    long term = 0;
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isRunning() && !node.isOut()) {
        term = Math.max(term, Math.max(node.state().term(), node.disk().hardState().term()));
      }
    }
    return term;
  }

  private boolean hasLeader() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader() && simulation.isMember(node)) {
        return true;
      }
    }
    return false;
  }

  /** Proposes probe commands at intervals, and returns whether one has been committed. */
  private boolean isCommitted(List<Operation> probes) {
    if (!simulation.workload().hasCommands()) {
      return hasCommittedLeader();
    }
    if (simulation.nowNanos() >= nextProbeNanos) {
      nextProbeNanos = simulation.nowNanos() + PROBE_GAP_NANOS;
      for (SimulatedMember node : simulation.nodes()) {
        if (node.isLeader()) {
          probes.add(simulation.operations().propose(node, 16, Duration.ofSeconds(1)));
          break;
        }
      }
    }
    for (Operation probe : probes) {
      if (probe.outcome() instanceof Outcome.Committed) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a leader has committed the first entry of its term. */
  private boolean hasCommittedLeader() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isRunning() && node.running().leadership() != null) {
        return true;
      }
    }
    return false;
  }

  public boolean isConverged() {
    if (simulation.configuration().isJoint()) {
      return false; // the membership change is still in progress
    }
    long last = Invariants.of(simulation).commits().index();
    long hash = 0;
    long stateHash = 0;
    boolean first = true;
    SimulatedState compared = null;
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isOut() || !simulation.isMember(node)) {
        continue;
      }
      if (!holdsAll(node, last)) {
        return false;
      }
      long nodeHash = node.state().log().lastHash();
      if (!first && nodeHash != hash) {
        return false;
      }
      hash = nodeHash;
      if (node.member().witness()) {
        first = false;
        continue;
      }
      SimulatedState state = node.running().state();
      long nodeStateHash = state.hash();
      if (compared != null && nodeStateHash != stateHash && !differOnlyInBuild(compared, state)) {
        return false;
      }
      compared = state;
      stateHash = nodeStateHash;
      first = false;
    }
    return true;
  }

  private boolean differOnlyInBuild(SimulatedState one, SimulatedState other) {
    return simulation.workload().hasUpgrades()
        && ReplicatedBytes.agree(ReplicatedBytes.ofState(one), other);
  }

  private boolean holdsAll(SimulatedMember node, long last) {
    return node.state().log().lastIndex() == last
        && node.state().commitIndex() == last
        && simulation.invariants().appliedIndex(node) == last
        && node.disk().lastIndex() == last;
  }

  private boolean allAnswered() {
    return Invariants.of(simulation).clients().unanswered() == 0
        && simulation.operations().transfers().stream()
            .allMatch(transfer -> transfer.outcome() != null);
  }
}
