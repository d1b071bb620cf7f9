package io.pekkoraft.downing.actor;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real {@link AgentActor} without Pekko Cluster, for single-threaded tests. The test
 * delivers gossip by calling {@link #hear}, and a downed node is removed at once.
 */
public final class StandInClusterNode implements ClusterMembership {
  private enum Gossip implements DeadLetterSuppression {
    ARRIVED
  }

  private final ActorSystem<?> system;
  private final ClusterNode self;
  private final Predicate<ClusterNode> reaches;
  private final Consumer<Expulsion> onExpulsion;

  /** Whether each known node is still a member. */
  private final Map<ClusterNode, Boolean> view = new LinkedHashMap<>();

  /** The part of the view that the agent knows. */
  private final Map<ClusterNode, Boolean> announced = new LinkedHashMap<>();

  /** The nodes that were removed at the end of their shutdown. */
  private final Set<ClusterNode> left = new HashSet<>();

  private @Nullable ActorRef<Object> actor;
  private boolean isPrepared;

  public StandInClusterNode(
      ActorSystem<?> system,
      long uid,
      Predicate<ClusterNode> reaches,
      Consumer<Expulsion> onExpulsion) {
    this.system = system;
    this.reaches = reaches;
    this.onExpulsion = onExpulsion;
    self = new ClusterNode(system.address().toString(), uid);
    view.put(self, true);
  }

  /**
   * Lets the coordination group form, and then starts a node in each process. All these nodes join
   * the same Cluster.
   */
  static List<StandInClusterNode> startOnAll(
      ApplicationCluster cluster, Consumer<Expulsion> onExpulsion) {
    cluster.elapse(Duration.ofSeconds(5));
    List<StandInClusterNode> nodes = new ArrayList<>();
    for (String name : cluster.names()) {
      StandInClusterNode node =
          new StandInClusterNode(
              cluster.system(name), nodes.size() + 1, other -> true, onExpulsion);
      nodes.forEach(node::join);
      nodes.add(node);
    }
    List<String> members = nodes.stream().map(node -> node.self().address()).toList();
    for (int i = 0; i < nodes.size(); i++) {
      StandInClusterNode node = nodes.get(i);
      String name = cluster.names().get(i);
      RaftGroup member =
          cluster.on(name, system -> PekkoRaft.get(system).group("coordination").orElseThrow());
      cluster.machine(name).run(() -> node.start(members, member::epoch));
    }
    return nodes;
  }

  /**
   * Joins the Cluster of {@code seed}, and removes any earlier node at this node's address. Call it
   * before {@link #start}.
   */
  public void join(StandInClusterNode seed) {
    seed.view.replaceAll((node, isMember) -> isMember && !node.address().equals(self.address()));
    seed.view.put(self, true);
    view.putAll(seed.view);
    left.addAll(seed.left);
    // Pekko tells a new node nothing about earlier members.
    view.keySet().stream().filter(node -> !has(node)).forEach(node -> announced.put(node, false));
  }

  public void start(Collection<String> members, LongSupplier epoch) {
    DowningSettings settings =
        Objects.requireNonNull(DowningSettings.of(system.settings().config()));
    actor = Downing.startAgent(system, settings, this, () -> members, epoch);
  }

  /** Stops the agent, so that another node can start in the same actor system. */
  public void stop() {
    system.classicSystem().stop(Adapter.toClassic(Objects.requireNonNull(actor)));
  }

  /**
   * Leaves the Cluster while a singleton is still running on this node. The singleton runs until
   * {@link #stop} is called.
   */
  public void leaveBusy() {
    left.add(self);
    view.put(self, false);
    Objects.requireNonNull(actor).tell(Gossip.ARRIVED);
  }

  @Override
  public boolean hasSingletons() {
    return left.contains(self);
  }

  void prepareForFullShutdown() {
    isPrepared = true;
  }

  @Override
  public boolean isPreparedForFullShutdown() {
    return isPrepared;
  }

  @Override
  public boolean hasStayingMember() {
    return !isPrepared && view.keySet().stream().anyMatch(node -> has(node) && !node.equals(self));
  }

  public boolean has(ClusterNode member) {
    return view.getOrDefault(member, false);
  }

  /** Merges the other node's view into this one, if each view contains both nodes. */
  public void hear(StandInClusterNode other) {
    if (has(other.self) && other.has(self)) {
      other.view.forEach((node, isMember) -> view.merge(node, isMember, Boolean::logicalAnd));
      left.addAll(other.left);
    }
    Objects.requireNonNull(actor).tell(Gossip.ARRIVED);
  }

  @Override
  public ClusterNode self() {
    return self;
  }

  @Override
  public boolean logDecides() {
    return true;
  }

  @Override
  public void subscribe(ActorRef<Object> agent) {
    agent.tell(Gossip.ARRIVED);
  }

  @Override
  public void onEvent(Object event, NodeAgent agent) {
    view.forEach((node, isMember) -> {
      if (isMember.equals(announced.put(node, isMember))) {
        return;
      }
      if (isMember) {
        agent.onMember(node);
      } else if (!left.contains(node)) {
        agent.onRemoved(node);
      } else if (node.equals(self)) {
        agent.resign(Expulsion.Cause.LEFT);
      } else {
        agent.onLeft(node, TimeAndChance.of(system).monotonicNanos());
      }
    });
  }

  @Override
  public boolean reaches(ClusterNode member) {
    return reaches.test(member);
  }

  @Override
  public void down(ClusterNode member) {
    view.put(member, false);
  }

  @Override
  public void stopWork(long withinNanos) {
    Gate.of(system).stopWork(withinNanos);
  }

  @Override
  public boolean isStopping() {
    return Gate.of(system).isStopping();
  }

  @Override
  public void expelled(Expulsion expulsion) {
    onExpulsion.accept(expulsion);
  }
}
