package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.ReadOperation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.ClientSafety;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks reads that need no log entry (invariant I22). Each read must be as fresh as its
 * consistency level promises. Freshness is measured against the highest commit index that any
 * member has reached, and uses the simulator's time rather than a member's clock.
 */
public final class ReadChecks {
  private final Simulator simulation;
  private final Invariants invariants;
  private final ClientSafety<ReadOperation> safety;

  /** The group's commit index, keyed by the time at which it was first reached. */
  private final TreeMap<Long, Long> committed = new TreeMap<>();

  /** The highest index that reads have returned in each process, keyed by the process's boot id. */
  private final Map<Long, Long> shown = new HashMap<>();

  ReadChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety =
        new ClientSafety<>((read, invariant, what) -> {
          throw invariants.violation(invariant, read.toString());
        });
  }

  void committed(long index) {
    committed.put(simulation.nowNanos(), index);
  }

  private long committedAt(long nanos) {
    Map.Entry<Long, Long> last = committed.floorEntry(nanos);
    return last == null ? 0 : last.getValue();
  }

  /** Returns the lowest index that a read must see if it begins now. */
  public long mustSee(SimulatedMember node, ReadConsistency consistency) {
    if (consistency instanceof ReadConsistency.NotBefore bound) {
      return bound.index();
    }
    if (consistency instanceof ReadConsistency.AtMost bound) {
      return committedAt(simulation.nowNanos() - bound.age().toNanos() - 1);
    }
    return consistency instanceof ReadConsistency.Local
        ? node.isRunning() ? shown.getOrDefault(node.running().bootId(), 0L) : 0
        : committedAt(simulation.nowNanos());
  }

  public void answered(ReadOperation read, Outcome outcome) {
    if (!(outcome instanceof Outcome.Committed answer)) {
      return;
    }
    ReadConsistency consistency = read.consistency();
    boolean byClocks =
        consistency instanceof ReadConsistency.Lease
            || consistency instanceof ReadConsistency.AtMost;
    if (!(byClocks && simulation.options().driftsBeyondBound())) {
      safety.readAnswered(read, answer.index(), read.mustSee());
    }
    if (!invariants.states().isState(answer.index(), answer.result())) {
      throw invariants.violation("I22 a read shows the state that it names", read.toString());
    }
    shown.merge(read.node().running().bootId(), answer.index(), Math::max);
    invariants.clients().shown(answer.index());
    simulation.counters().add(level(consistency));
    simulation.counters().add(place(read.node()));
  }

  private static Counters.Kind level(ReadConsistency consistency) {
    return consistency instanceof ReadConsistency.Linearizable
        ? Counters.Kind.READ_LINEARIZABLE
        : consistency instanceof ReadConsistency.Lease
            ? Counters.Kind.READ_BY_LEASE
            : consistency instanceof ReadConsistency.AtMost
                ? Counters.Kind.READ_AT_MOST
                : consistency instanceof ReadConsistency.NotBefore
                    ? Counters.Kind.READ_NOT_BEFORE
                    : Counters.Kind.READ_LOCAL;
  }

  private static Counters.Kind place(SimulatedMember node) {
    return node.isLeader()
        ? Counters.Kind.READ_AT_LEADER
        : node.state().configuration().isVoter(node.id())
            ? Counters.Kind.READ_AT_FOLLOWER
            : Counters.Kind.READ_AT_LEARNER;
  }
}
