package io.pekkoraft.testkit;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * A whole group on virtual time, in one thread, from one seed: the production roles on a simulated
 * network, simulated disks and simulated clocks. The same seed gives the same run, bit for bit. The
 * invariants are checked after every event.
 */
@ApiMayChange
public final class Simulation {
  private final Simulator simulator;
  private final SimulatedNetwork network;
  private final Map<SimulatedMember, SimulatedNode> handles = new HashMap<>();

  /**
   * @param size members, called a, b, c…
   * @param drift by how much clocks run too fast or too slow, at most, as a fraction
   * @param replay the command that runs this seed again, for the report
   */
  public Simulation(int size, NodeSettings settings, double drift, long seed, String replay) {
    this(CheckedSimulator.of(size, settings, drift, seed, replay));
  }

  Simulation(Simulator simulator) {
    this.simulator = simulator;
    this.network = new SimulatedNetwork(simulator.network());
  }

  Simulator simulator() {
    return simulator;
  }

  /** Always the same handle for a member, so that tests can compare handles. */
  SimulatedNode handleOf(SimulatedMember member) {
    return handles.computeIfAbsent(member, SimulatedNode::new);
  }

  /** All members, running or not. The list is a view: it also shows members that join later. */
  public List<SimulatedNode> nodes() {
    return new AbstractList<>() {
      @Override
      public SimulatedNode get(int index) {
        return handleOf(simulator.nodes().get(index));
      }

      @Override
      public int size() {
        return simulator.nodes().size();
      }
    };
  }

  public SimulatedNetwork network() {
    return network;
  }

  public Counters counters() {
    return simulator.counters();
  }

  public long nowNanos() {
    return simulator.nowNanos();
  }

  /** How many events there were. */
  public long events() {
    return simulator.events();
  }

  /** Equal for two runs of the same seed, and different for others. */
  public long traceHash() {
    return simulator.traceHash();
  }

  /** Lets time pass. */
  public void elapse(Duration time) {
    simulator.elapse(time);
  }

  /**
   * Lets time pass until a condition holds.
   *
   * @return false if it did not hold within {@code limit}
   */
  public boolean await(BooleanSupplier condition, Duration limit) {
    return simulator.await(condition, limit);
  }

  /** Proposes a new command of so many bytes, at least 8, through a node. */
  public Operation propose(SimulatedNode node, int bytes, Duration timeout) {
    return simulator.operations().propose(node.member(), bytes, timeout);
  }

  /**
   * Asks a node to hand its leadership over.
   *
   * @param to null to let the leader choose
   */
  public TransferOperation transfer(SimulatedNode node, @Nullable NodeId to, Duration timeout) {
    return simulator.operations().transfer(node.member(), to, timeout);
  }
}
