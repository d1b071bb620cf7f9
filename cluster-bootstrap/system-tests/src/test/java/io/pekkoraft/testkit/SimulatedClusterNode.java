package io.pekkoraft.testkit;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.ClusterPort;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link NodeAgent} of one process on a model of Pekko Cluster. The model
 * gossips the membership, and removes a downed node without waiting for the others to agree. The
 * node's <em>work</em> stands for its entities and singletons. Each tick in which the node may run
 * that work counts as one call of a message <em>handler</em>.
 */
final class SimulatedClusterNode implements ClusterPort {
  private enum Status {
    MEMBER,
    DOWN,
    REMOVED
  }

  final SessionMachine machine;
  final ClusterNode id;
  final NodeAgent agent;

  /** The UID of the node that formed this node's Cluster. */
  final long cluster;

  /**
   * True if the node is configured with the wrong Raft members, so that its {@link Report}s never
   * reach the coordination group.
   */
  boolean isMisconfigured;

  private final DowningSwarm world;
  private final Map<ClusterNode, Status> view = new LinkedHashMap<>();
  private long handledNanos = Long.MIN_VALUE / 2;
  private boolean hasWork;
  private long firstEpoch;

  /**
   * @param memberEpoch the epoch of the Raft member in this process, or 0 if the process has none
   * @param seed the node to join, or null to form a new Cluster
   */
  SimulatedClusterNode(
      DowningSwarm world,
      SessionMachine machine,
      long memberEpoch,
      @Nullable SimulatedClusterNode seed) {
    this.world = world;
    this.machine = machine;
    id = new ClusterNode(machine.name(), machine.bootId());
    agent =
        new NodeAgent(id, DowningSwarm.TIMES, true, this, () -> memberEpoch, machine.localNanos());
    cluster = seed == null ? id.uid() : seed.cluster;
    learn(id, Status.MEMBER);
    if (seed != null) {
      join(seed);
    }
  }

  private void join(SimulatedClusterNode seed) {
    for (ClusterNode known : List.copyOf(seed.view.keySet())) {
      if (known.address().equals(id.address())) {
        seed.learn(known, Status.REMOVED);
      }
    }
    seed.learn(id, Status.MEMBER);
    seed.view.forEach((node, status) -> {
      if (status == Status.REMOVED) {
        view.put(node, status); // Pekko tells a new node nothing about earlier members.
      } else {
        learn(node, status);
      }
    });
  }

  boolean isAlive() {
    return machine.isRunning() && machine.bootId() == id.uid();
  }

  boolean mayRun() {
    return isAlive() && agent.mayRun(machine.localNanos());
  }

  /** Returns whether Pekko would let this node take over the other node's work. */
  boolean hasGivenUp(ClusterNode other) {
    return view.getOrDefault(other, Status.MEMBER) != Status.MEMBER;
  }

  /**
   * Returns the epoch in which the node first ran a handler, or its current epoch if it has not run
   * one yet.
   */
  long firstEpoch() {
    return firstEpoch == 0 ? agent.epoch() : firstEpoch;
  }

  /** Returns the virtual time at which the node last began a handler. */
  long handledNanos() {
    return handledNanos;
  }

  /**
   * Returns whether the node still runs its work, although no process pause prevented it from
   * stopping.
   */
  boolean hasFailedToStop() {
    return hasWork && !machine.isPaused() && machine.pausedNanos() < handledNanos;
  }

  void tick() {
    agent.tick(machine.localNanos());
    if (mayRun()) {
      handledNanos = world.nowNanos();
      hasWork = true;
      firstEpoch = firstEpoch();
      world.checkRunning(this);
    }
    Report report = agent.report(machine.localNanos());
    if (report != null && !isMisconfigured) {
      world.report(this, report);
    }
    gossip();
    machine.later(machine.virtualDuration(DowningSwarm.INTERVAL.toNanos()), this::tick);
  }

  private void gossip() {
    Map<ClusterNode, Status> sent = new LinkedHashMap<>(view);
    SimulatedClusterNode other = world.anyNode();
    if (view.get(other.id) == Status.MEMBER) {
      world.carry(
          machine,
          other.machine,
          () -> {
            if (other.isAlive() && !other.hasGivenUp(id)) {
              sent.forEach(other::learn);
            }
          });
    }
  }

  private void learn(ClusterNode node, Status status) {
    Status known = view.get(node);
    if (known != null && known.compareTo(status) >= 0) {
      return;
    }
    view.put(node, status);
    switch (status) {
      case MEMBER -> agent.onMember(node);
      case DOWN -> {
        agent.onDowned(node);
        machine.later(DowningSwarm.INTERVAL.toNanos(), () -> learn(node, Status.REMOVED));
      }
      case REMOVED -> agent.onRemoved(node);
    }
  }

  @Override
  public boolean reaches(ClusterNode member) {
    return world.connects(machine, member);
  }

  @Override
  public void down(ClusterNode member) {
    if (view.containsKey(member)) {
      machine.later(0, () -> learn(member, Status.DOWN));
    }
  }

  @Override
  public void stopWork(long withinNanos) {
    hasWork = false;
  }

  @Override
  public void expelled(Expulsion expulsion) {
    world.committed(expulsion, agent.epoch());
  }
}
