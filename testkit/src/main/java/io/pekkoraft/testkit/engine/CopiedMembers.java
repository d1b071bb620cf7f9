package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members whose data directory was copied to another machine, where a second process
 * runs with the same id. Each sender's messages to that id go to only one of the two processes.
 */
public final class CopiedMembers {
  private final Simulator simulation;
  private final int machines;
  private final List<SimulatedMember> copies = new ArrayList<>();

  /**
   * For each sender, the process that receives its messages to a given member id. Without an entry,
   * the original member receives them.
   */
  private final Map<SimulatedMember, Map<NodeId, SimulatedMember>> routes = new HashMap<>();

  CopiedMembers(Simulator simulation, int machines) {
    this.simulation = simulation;
    this.machines = machines;
  }

  /**
   * Copies a member's disk to a free machine.
   *
   * @return the duplicate. It is not started, and no sender's messages are routed to it yet
   */
  public SimulatedMember copy(SimulatedMember member) {
    int index = simulation.nodes().size() + copies.size();
    if (index >= machines) {
      throw new IllegalStateException("no machine is free for a copy of " + member.id());
    }
    SimulatedMember copy =
        new SimulatedMember(
            simulation,
            index,
            member.member(),
            member.disk().copy(),
            SimulatedClock.drawn(simulation.random(), 0));
    copies.add(copy);
    simulation.note(member, "its disk is copied to machine " + index);
    return copy;
  }

  /**
   * Makes the process {@code to} receive all messages that {@code from} addresses to {@code
   * to.id()}.
   */
  public void route(SimulatedMember from, SimulatedMember to) {
    routes.computeIfAbsent(from, sender -> new HashMap<>()).put(to.id(), to);
  }

  /**
   * Returns the process that receives the sender's messages to this member id, or null if the id is
   * unknown.
   */
  @Nullable SimulatedMember reachedBy(SimulatedMember from, NodeId name) {
    SimulatedMember member = simulation.member(name);
    return copies.isEmpty() || member == null
        ? member
        : routes.getOrDefault(from, Map.of()).getOrDefault(name, member);
  }

  public boolean isAny() {
    return !copies.isEmpty();
  }

  boolean isCopy(SimulatedMember process) {
    return copies.contains(process);
  }

  public boolean isCopied(SimulatedMember member) {
    return copies.stream().anyMatch(copy -> copy.id().equals(member.id()));
  }

  /** Returns all processes that have this member's id. */
  public List<SimulatedMember> withSameId(SimulatedMember member) {
    return copies.isEmpty()
        ? List.of(member)
        : allProcesses().stream().filter(process -> process.id().equals(member.id())).toList();
  }

  /** Returns all members and their copies. */
  public List<SimulatedMember> allProcesses() {
    if (copies.isEmpty()) {
      return simulation.nodes();
    }
    List<SimulatedMember> all = new ArrayList<>(simulation.nodes());
    all.addAll(copies);
    return all;
  }
}
