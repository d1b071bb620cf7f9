package io.pekkoraft.testkit.invariant;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.rules.LossRule;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that every dismissal is justified (invariant I34). A dismissed member stops taking part in
 * the group until it is readmitted. A dismissal is justified only if the member's disk may lack
 * votes that it has given, or entries that it has acknowledged. If two processes share a node id,
 * the process that the other members already know must not be dismissed.
 */
final class DismissalChecks {

  /** Identifies a data directory. All copies of the directory have the same identity. */
  private record Identity(NodeId id, long incarnation) {
    static Identity of(SimulatedMember node) {
      return new Identity(node.id(), node.incarnation());
    }
  }

  /**
   * One start of a process, with the log position that it recovered from its disk, and the highest
   * position that it has acknowledged since.
   */
  private static final class Start {
    final LogPosition recovered;
    final long before;
    final long bootId;
    final SimulatedMember process;
    final long sinceNanos;
    long spokeNanos;
    LogPosition promised = LogPosition.ZERO;

    Start(SimulatedMember process, long nowNanos, LogPosition recovered, long before, long bootId) {
      this.process = process;
      this.sinceNanos = nowNanos;
      this.spokeNanos = nowNanos;
      this.recovered = recovered;
      this.before = before;
      this.bootId = bootId;
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final Map<Identity, Map<Long, Start>> starts = new HashMap<>();

  DismissalChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
  }

  private Map<Long, Start> starts(SimulatedMember node) {
    return starts.computeIfAbsent(Identity.of(node), unknown -> new HashMap<>());
  }

  void started(SimulatedMember node, long bootId) {
    LogPosition disk = new LogPosition(node.disk().hardState().term(), node.disk().lastIndex());
    starts(node)
        .put(bootId, new Start(node, simulation.nowNanos(), disk, knownStart(node, node), bootId));
  }

  /**
   * Returns the number of the latest start of the member {@code of}, as recorded on the disk of the
   * member {@code by}.
   */
  private static long knownStart(SimulatedMember by, SimulatedMember of) {
    return by.disk().hardState().startOf(of.id(), of.incarnation());
  }

  void leaves(SimulatedMember node, PeerMessage message) {
    Start start = starts(node).get(node.running().bootId());
    LogPosition now = LossRule.promisedBy(message);
    if (start != null) {
      start.spokeNanos = simulation.nowNanos();
    }
    if (start != null && now.compareTo(start.promised) > 0) {
      start.promised = now;
    }
  }

  void stores(SimulatedMember node, HardState hardState) {
    if (!hardState.needsReadmission() || node.knowsItsLoss() || node.hasOlderCopy()) {
      return;
    }
    Start own = Objects.requireNonNull(starts(node).get(node.running().bootId()));
    boolean lacksPromise =
        starts(node).values().stream()
            .anyMatch(other -> other != own && other.promised.compareTo(own.recovered) > 0);
    boolean anotherIsKnown =
        simulation.nodes().stream()
            .mapToLong(other -> knownStart(other, node))
            .anyMatch(known ->
                !LossRule.isOfRun(known, own.bootId) && LossRule.isLater(known, own.before));
    boolean anotherStays =
        starts(node).values().stream()
            .anyMatch(other ->
                other.process != node
                    && !other.process.knowsItsLoss()
                    && other.spokeNanos > own.sinceNanos);
    invariants.check(
        lacksPromise || anotherIsKnown || anotherStays,
        "I34 only who may lack what was promised in its name is dismissed",
        node,
        () -> "its disk had " + own.recovered);
  }
}
