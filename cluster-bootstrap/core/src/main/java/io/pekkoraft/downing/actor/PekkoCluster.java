package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Majorities;
import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/** Translates between a {@link NodeAgent} and Pekko Cluster. Only the agent's actor uses it. */
final class PekkoCluster implements ClusterMembership {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);

  /**
   * A node that is expelled because of a network cut waits this long before it downs itself, so
   * that the other nodes can learn of the expulsion.
   */
  private static final Duration SELF_DOWN_DELAY = Duration.ofMillis(500);

  private static final Set<MemberStatus> LEAVING =
      Set.of(MemberStatus.leaving(), MemberStatus.exiting());

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final BooleanSupplier hasFailedMember;
  private final LocalVoters voters;
  private final boolean hasArbiter;
  private final Gate gate;
  private final ProcessExit exit;
  private final Set<String> expelledAddresses;
  private final Map<Long, Member> members = new HashMap<>();
  private final Set<Long> quarantined = new HashSet<>();
  private boolean isExpelledForCut;
  private boolean hadStayingMember;
  private volatile boolean isPreparedForFullShutdown;

  PekkoCluster(
      ActorSystem<?> system,
      BooleanSupplier hasFailedMember,
      LocalVoters voters,
      boolean hasArbiter) {
    this.hasArbiter = hasArbiter;
    this.voters = voters;
    gate = Gate.of(system);
    exit = new ProcessExit(system);
    this.system = system;
    this.hasFailedMember = hasFailedMember;
    cluster = Cluster.get(system);
    expelledAddresses = ExpulsionDetector.expelledIn(system.classicSystem().eventStream());
  }

  @Override
  public ClusterNode self() {
    return new ClusterNode(cluster.selfAddress().toString(), cluster.selfUniqueAddress().longUid());
  }

  @Override
  public boolean logDecides() {
    return cluster
        .settings()
        .DowningProviderClassName()
        .equals(RaftDowningProvider.class.getName());
  }

  @Override
  public void subscribe(ActorRef<Object> actor) {
    var classic = Adapter.toClassic(actor);
    cluster.subscribe(
        classic,
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberEvent.class,
        ClusterEvent.ClusterShuttingDown$.class);
    EventStream events = system.classicSystem().eventStream();
    events.subscribe(classic, QuarantinedEvent.class);
    events.subscribe(classic, ThisActorSystemQuarantinedEvent.class);
  }

  @Override
  public void onFirstLease(ActorRef<Object> actor) {
    SingletonManagers.askForStates(system, Adapter.toClassic(actor));
  }

  @Override
  public void onEvent(Object event, NodeAgent agent) {
    if (event instanceof ClusterEvent.MemberEvent change) {
      onMember(change, agent);
    } else if (event instanceof ClusterEvent.ClusterShuttingDown$) {
      // Pekko now announces all nodes as removed, although they may still run. Resign first, so
      // that the agent does not report those removals to the leader.
      hadStayingMember = hasStayingMember();
      agent.resign(Expulsion.Cause.LEFT);
    } else if (event instanceof QuarantinedEvent by) {
      quarantined.add(by.uniqueAddress().uid());
    } else if (event instanceof ThisActorSystemQuarantinedEvent of) {
      UniqueAddress by = of.remoteAddress();
      quarantined.add(by.uid());
      agent.onQuarantinedBy(new ClusterNode(by.address().toString(), by.uid()));
    } else if (SingletonManagers.hasHandedOver(event)) {
      endUnlessLeaving(agent);
    }
    quarantined.retainAll(members.keySet());
  }

  private void endUnlessLeaving(NodeAgent agent) {
    if (agent.resigned() == null && cluster.selfMember().status().equals(MemberStatus.up())) {
      LOG.warn(
          "This node has handed its singletons over to a node of another Cluster, and Pekko cannot"
              + " start them here again. The node ends, and has to be restarted.");
      agent.resign(Expulsion.Cause.DOWNED);
      down(self());
    }
  }

  private void onMember(ClusterEvent.MemberEvent change, NodeAgent agent) {
    Member member = change.member();
    if (change instanceof ClusterEvent.MemberPreparingForShutdown
        || change instanceof ClusterEvent.MemberReadyForShutdown) {
      isPreparedForFullShutdown = true;
    }
    ClusterNode node =
        new ClusterNode(member.address().toString(), member.uniqueAddress().longUid());
    members.put(node.uid(), member);
    if (change instanceof ClusterEvent.MemberRemoved removal) {
      members.remove(node.uid());
      expelledAddresses.remove(node.address());
      if (LEAVING.contains(removal.previousStatus())) {
        agent.onLeft(node, TimeAndChance.of(system).monotonicNanos());
      } else {
        Transport.of(system).expectQuarantine(node.uid()); // Gossip can skip the status Down.
        agent.onRemoved(node);
      }
    } else if (member.status().equals(MemberStatus.down())) {
      Transport.of(system).expectQuarantine(node.uid());
      if (node.equals(self())) {
        // Other nodes may already run this node's entities, because gossip can mark this node as
        // down before it learns of its expulsion.
        gate.onReplaced();
        gate.onDowned();
      }
      agent.onDowned(node);
      exitIfSelf(node);
    } else {
      agent.onMember(node);
    }
  }

  @Override
  public boolean hasStayingMember() {
    return hadStayingMember
        || members.values().stream()
            .anyMatch(one ->
                one.status().equals(MemberStatus.up())
                    && !one.address().equals(cluster.selfAddress()));
  }

  @Override
  public boolean isPreparedForFullShutdown() {
    return isPreparedForFullShutdown;
  }

  /** A quarantined node counts as permanently unreachable. */
  @Override
  public boolean reaches(ClusterNode node) {
    return !quarantined.contains(node.uid())
        && cluster.failureDetector().isAvailable(member(node).address());
  }

  @Override
  public boolean hasFailedMember() {
    return hasFailedMember.getAsBoolean();
  }

  @Override
  public List<Majorities.Group> groups() {
    return Objects.requireNonNullElse(voters.groups(), List.of());
  }

  @Override
  public boolean isShuttingDown() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  @Override
  public boolean isFull() {
    return gate.isFull();
  }

  private void exitIfSelf(ClusterNode node) {
    boolean isAskedToEnd =
        CoordinatedShutdown.get(system)
            .getShutdownReason()
            .filter(reason -> !reason.equals(CoordinatedShutdown.clusterDowningReason()))
            .isPresent();
    if (node.equals(self()) && !isAskedToEnd) {
      exit.afterTermination();
    }
  }

  @Override
  public void down(ClusterNode node) {
    exitIfSelf(node);
    if (cluster.isTerminated() || !members.containsKey(node.uid())) {
      return;
    }
    if (isExpelledForCut && node.equals(self())) {
      var unused =
          system
              .scheduler()
              .scheduleOnce(
                  SELF_DOWN_DELAY,
                  () -> cluster.down(cluster.selfAddress()),
                  system.executionContext());
      return;
    }
    expelledAddresses.add(node.address());
    // An exiting member need not be downed, because Pekko removes it as soon as it is unreachable.
    if (!member(node).status().equals(MemberStatus.exiting())) {
      cluster.down(member(node).address());
    }
  }

  private Member member(ClusterNode node) {
    return Objects.requireNonNull(members.get(node.uid()));
  }

  @Override
  public void stopWork(long withinNanos) {
    gate.stopWork(withinNanos);
  }

  @Override
  public boolean isStopping() {
    return gate.isStopping();
  }

  @Override
  public boolean hasEntities() {
    return gate.work().hasEntities();
  }

  @Override
  public boolean hasSingletons() {
    return gate.work().hasSingletons();
  }

  @Override
  public boolean hasOverdueEntities() {
    return gate.work().hasOverdueEntities();
  }

  @Override
  public void expelled(Expulsion expulsion) {
    ClusterIncidents.of(system).expelled(expulsion);
    if (expulsion.node().equals(self())) {
      gate.onReplaced();
      isExpelledForCut = expulsion.cause() == Expulsion.Cause.CUT;
    } else if (expulsion.cause() == Expulsion.Cause.CUT) {
      shutOut(expulsion.node());
    }
  }

  /**
   * Quarantines an expelled node early; Pekko would do so only at its removal. Without the early
   * quarantine, a shard coordinator could see the node's regions stop. It would replicate that
   * change to all nodes, and wait 5 s for the expelled node's reply.
   *
   * <p>The quarantine also blocks the gossip that tells the node of its expulsion. So a process
   * quarantines the node only if the process itself can tell the node of the expulsion. To do that,
   * the process must run a member of the coordination group and have a direct connection to the
   * node.
   */
  private void shutOut(ClusterNode node) {
    if (hasArbiter
        && members.containsKey(node.uid())
        && Transport.of(system).isConnected(node.address())) {
      Transport.of(system).expectQuarantine(node.uid());
      ((RARP) RARP.get(system))
          .provider()
          .quarantine(member(node).address(), Option.apply(node.uid()), "it was expelled");
    }
  }
}
