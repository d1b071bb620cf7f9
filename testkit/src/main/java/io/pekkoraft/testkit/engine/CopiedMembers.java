package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Members whose data directory was copied to another machine, where a second process of the same
 * name runs. Each sender reaches one of the two, as its list of addresses says.
 */
public final class CopiedMembers {
  private final Simulator simulation;
  private final int machines;
  private final List<SimulatedMember> copies = new ArrayList<>();

  /** Per sender, whom it reaches by a name instead of the member. */
  private final Map<SimulatedMember, Map<NodeId, SimulatedMember>> routes = new HashMap<>();

  CopiedMembers(Simulator simulation, int machines) {
    this.simulation = simulation;
    this.machines = machines;
  }

  /**
   * Copies what a member has on disk now to a machine that is free.
   *
   * @return the second process of this name, which does not run yet and whom nobody reaches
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

  /** From now on {@code from} finds this process at the name that it has. */
  public void route(SimulatedMember from, SimulatedMember to) {
    routes.computeIfAbsent(from, sender -> new HashMap<>()).put(to.id(), to);
  }

  /** Null if nobody has this name. */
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

  /** All processes of this member's name. */
  public List<SimulatedMember> selves(SimulatedMember member) {
    return copies.isEmpty()
        ? List.of(member)
        : andMembers().stream().filter(process -> process.id().equals(member.id())).toList();
  }

  /** All processes that there can be. */
  public List<SimulatedMember> andMembers() {
    if (copies.isEmpty()) {
      return simulation.nodes();
    }
    List<SimulatedMember> all = new ArrayList<>(simulation.nodes());
    all.addAll(copies);
    return all;
  }
}
