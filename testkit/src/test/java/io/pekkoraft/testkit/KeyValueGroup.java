package io.pekkoraft.testkit;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulatedProcess;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.keyvalue.KeyValueBytes;
import io.pekkoraft.testkit.keyvalue.KeyValueClients;
import io.pekkoraft.testkit.keyvalue.KeyValueClients.ReplyHandler;
import io.pekkoraft.testkit.keyvalue.KeyValueMachine;
import io.pekkoraft.testkit.linearizability.KeyValueReply;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import io.pekkoraft.testkit.workload.ApplicationState;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects key-value clients to a simulated group, and checks their local reads. */
final class KeyValueGroup implements KeyValueClients.Group<SimulatedMember> {

  /** The process and the applied index of a member's last local read. */
  private record LocalRead(SimulatedProcess process, long appliedIndex) {}

  private final Simulator simulation;
  private final @Nullable KeyValueOracle oracle;
  private final @Nullable LocalRead[] shown;
  private long localReads;

  KeyValueGroup(Simulator simulation, @Nullable KeyValueOracle oracle) {
    this.simulation = simulation;
    this.oracle = oracle;
    this.shown = new LocalRead[simulation.nodes().size()];
  }

  long localReads() {
    return localReads;
  }

  @Override
  public List<SimulatedMember> members() {
    return simulation.nodes();
  }

  @Override
  public boolean isRunning(SimulatedMember node) {
    return node.isRunning();
  }

  @Override
  public void schedule(long nanos, Runnable what) {
    simulation.schedule(nanos, what);
  }

  @Override
  public void ask(
      SimulatedMember node, KeyValueRequest request, Duration timeout, ReplyHandler callback) {
    Operation[] operation = new Operation[1];
    operation[0] =
        simulation
            .operations()
            .propose(
                node,
                KeyValueBytes.of(request),
                0,
                timeout,
                outcome -> {
                  KeyValueReply reply = null;
                  if (outcome instanceof Outcome.Committed committed) {
                    reply = KeyValueBytes.reply(committed.result());
                    if (oracle != null) {
                      oracle.answered(operation[0], reply);
                    }
                  }
                  callback.onOutcome(outcome, reply);
                });
  }

  static KeyValueMachine machineOf(SimulatedMember node) {
    return (KeyValueMachine) ((ApplicationState) node.running().state()).machine();
  }

  @Override
  public void look(SimulatedMember node, String key) {
    if (oracle == null || !node.isRunning() || node.isPaused()) {
      return;
    }
    KeyValueMachine machine = machineOf(node);
    long appliedIndex = machine.appliedIndex();
    LocalRead before = shown[node.index()];
    if (before != null
        && before.process() == node.running()
        && before.appliedIndex() > appliedIndex) {
      throw simulation
          .invariants()
          .violation(
              "local reads of one process never go back",
              node + ": from " + before.appliedIndex() + " to " + appliedIndex);
    }
    shown[node.index()] = new LocalRead(node.running(), appliedIndex);
    oracle.shown(node, key, machine.value(key), appliedIndex);
    localReads++;
  }
}
