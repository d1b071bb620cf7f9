package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.TransferOperation;
import io.pekkoraft.testkit.workload.ApplicationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests that clients and operators send to the members of a {@link Simulator}. Each request
 * gets an outcome by its deadline, even if the member never answers.
 */
public final class SimulatedOperations {
  private final Simulator simulation;
  private final List<TransferOperation> transfers = new ArrayList<>();
  private long nextOperation = 1;

  SimulatedOperations(Simulator simulation) {
    this.simulation = simulation;
  }

  /**
   * Proposes a generated command through a member. The size in {@code bytes} includes the 8-byte
   * number with which every command begins.
   */
  public Operation propose(SimulatedMember node, int bytes, Duration timeout) {
    byte[] rest =
        simulation.workload().anyCommand(simulation.random(), Math.max(0, bytes - Long.BYTES));
    return propose(node, rest, 0, timeout, outcome -> {});
  }

  /** Returns the next unused command number, which identifies a command in the run. */
  public long newOperation() {
    return nextOperation++;
  }

  private static boolean usesTime(SimulatedMember node) {
    return node.isRunning()
        && node.running().state() instanceof ApplicationState application
        && application.machine().usesTime();
  }

  /**
   * Proposes a command that consists of the next command number, followed by the given bytes.
   *
   * @param onlyInTerm the only term in which the command may be appended, or 0 for any term
   * @param then receives the outcome
   */
  public Operation propose(
      SimulatedMember node,
      byte[] bytes,
      long onlyInTerm,
      Duration timeout,
      Consumer<Outcome> then) {
    long number = newOperation();
    Consumer<Outcome> answered = simulation.commands().sent(node, number, bytes).andThen(then);
    Operation operation =
        new Operation(simulation, number, node, bytes, usesTime(node), onlyInTerm, answered);
    simulation.invariants().proposed(operation);
    simulation.tell(listener -> listener.proposed(operation));
    if (node.isRunning()) {
      node.running().propose(operation);
    }
    simulation.schedule(timeout.toNanos(), () -> operation.deadline(timeout));
    return operation;
  }

  /**
   * Queries a member's state machine.
   *
   * @param then receives the outcome
   */
  public ReadOperation read(
      SimulatedMember node,
      byte[] query,
      ReadConsistency consistency,
      Duration timeout,
      Consumer<Outcome> then) {
    ReadOperation read = new ReadOperation(simulation, node, query, consistency, then);
    if (node.isRunning()) {
      node.running().propose(read);
    }
    simulation.schedule(timeout.toNanos(), () -> read.deadline(timeout));
    return read;
  }

  /** Registers a command as if it had been proposed before the run, with an unknown outcome. */
  Operation proposedBefore(SimulatedMember node, byte[] bytes) {
    Operation operation =
        new Operation(simulation, newOperation(), node, bytes, false, 0, outcome -> {});
    simulation.invariants().proposed(operation);
    simulation.tell(listener -> listener.proposed(operation));
    operation.complete(new Outcome.Indeterminate("it was proposed before this run began"));
    return operation;
  }

  /** Sends one member an operator's request that all members skip a committed command. */
  public SkipOperation skip(SimulatedMember node, SkippedEntry skip, Duration timeout) {
    SkipOperation operation = new SkipOperation(skip);
    simulation.noteWorld("an operator asks " + node.id() + " for " + skip);
    if (node.isRunning()) {
      node.running().propose(operation);
    }
    simulation.schedule(timeout.toNanos(), operation::deadline);
    return operation;
  }

  /**
   * Requests a membership change through a member.
   *
   * @param patience the time limit for new members to catch up
   */
  public MembersOperation changeMembers(
      SimulatedMember node,
      Configuration expected,
      Configuration wanted,
      Duration patience,
      Duration timeout) {
    WantedMembers members = new WantedMembers(expected, wanted, patience.toNanos());

    MembersOperation operation = new MembersOperation(simulation, members);
    simulation.invariants().changeAsked(node, operation);
    simulation.noteWorld("an operator asks " + node.id() + " for " + wanted);
    if (node.isRunning()) {
      simulation.scheduleAt(
          simulation.nowNanos(),
          node,
          node.running().bootId(),
          new NodeCommand.Proposals(List.of(operation)));
    }
    simulation.schedule(timeout.toNanos(), operation::deadline);
    return operation;
  }

  /**
   * Asks a member to transfer its leadership.
   *
   * @param to the next leader, or null to let the leader choose
   */
  public TransferOperation transfer(SimulatedMember node, @Nullable NodeId to, Duration timeout) {
    TransferOperation operation = new TransferOperation(simulation, node);
    transfers.add(operation);
    simulation.counters().add(Counters.Kind.TRANSFER);
    simulation.noteWorld("transfer from " + node.id() + " to " + (to == null ? "anyone" : to));
    if (node.isRunning()) {
      long deadline = node.localNanos() + timeout.toNanos();
      simulation.scheduleAt(
          simulation.nowNanos(),
          node,
          node.running().bootId(),
          new NodeCommand.TransferLeadership(to, deadline, operation::ended));
    }
    simulation.schedule(timeout.toNanos(), operation::deadline);
    return operation;
  }

  public List<TransferOperation> transfers() {
    return transfers;
  }
}
