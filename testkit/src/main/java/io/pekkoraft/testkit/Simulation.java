package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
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
import org.jspecify.annotations.Nullable;

/**
 * The low-level simulation of a whole group, which runs on one thread and on virtual time. The
 * members run the production code on a simulated network, simulated disks and simulated clocks. The
 * same seed gives exactly the same run, and the invariants are checked after every event. Most
 * tests use the more convenient {@link Cluster}.
 */
@StableApi
public final class Simulation {
  private final Simulator simulator;
  private final SimulatedNetwork network;
  private final Map<SimulatedMember, SimulatedNode> handles = new HashMap<>();

  /**
   * Creates a simulation whose members have not started yet.
   *
   * @param size the number of members, which are named a, b, c and so on
   * @param drift the largest fraction by which a clock may run fast or slow
   * @param replay the command that repeats this run, for the failure report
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

  /**
   * Always returns the same object for a given member, so that tests can compare nodes by identity.
   */
  SimulatedNode handleOf(SimulatedMember member) {
    return handles.computeIfAbsent(member, SimulatedNode::new);
  }

  /**
   * Returns all members, whether they are running or not. The list is a view, so it also shows
   * members that join later.
   */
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

  /** Returns the number of events so far. */
  public long events() {
    return simulator.events();
  }

  /**
   * Returns a hash of the run so far. It is equal for two runs with the same seed, and differs for
   * other runs.
   */
  public long traceHash() {
    return simulator.traceHash();
  }

  /** Lets virtual time pass. */
  public void elapse(Duration time) {
    simulator.elapse(time);
  }

  /**
   * Lets virtual time pass until a condition is true.
   *
   * @return false if the condition did not become true within {@code limit}
   */
  public boolean await(BooleanSupplier condition, Duration limit) {
    return simulator.await(condition, limit);
  }

  /**
   * Proposes a generated command through a member. {@code bytes} is its size, which must be at
   * least 8.
   */
  public Operation propose(SimulatedNode node, int bytes, Duration timeout) {
    return simulator.operations().propose(node.member(), bytes, timeout);
  }

  /**
   * Asks a member to transfer its leadership.
   *
   * @param to the next leader, or null to let the leader choose
   */
  public TransferOperation transfer(SimulatedNode node, @Nullable NodeId to, Duration timeout) {
    return simulator.operations().transfer(node.member(), to, timeout);
  }
}
