package io.pekkoraft.downing.actor;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node with a member in the Cluster until the nodes that shut down with it have stopped
 * their entities. When all nodes are stopped at once, the quickest would otherwise take the journal
 * and the leases away from entities that are still finishing their work.
 *
 * <p>Each node has a marker actor from the start of its shutdown until its entities have stopped. A
 * node removes its own marker before it waits for those of others, so no two wait for each other.
 * The wait is part of Sharding's phase, whose timeout limits it. A phase of its own would replace
 * the order that an application has configured.
 */
final class ShutdownBarrier {
  private static final String MARKER = "pekko-raft-stopping-entities";
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final ExtendedActorSystem system;
  private final Cluster cluster;
  private final Gate gate;
  private final boolean hasMember;
  private volatile @Nullable ActorRef marker;

  private ShutdownBarrier(ActorSystem<?> system, boolean hasMember) {
    this.system = (ExtendedActorSystem) system.classicSystem();
    this.hasMember = hasMember;
    cluster = Cluster.get(system);
    gate = Gate.of(system);
  }

  static void register(ActorSystem<?> system, boolean hasMember) {
    ShutdownBarrier barrier = new ShutdownBarrier(system, hasMember);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), MARKER, barrier::mark);
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(), MARKER, barrier::awaitEntities);
  }

  private CompletionStage<Done> mark() {
    marker = system.systemActorOf(Props.empty(), MARKER);
    return done();
  }

  private CompletionStage<Done> awaitEntities() {
    boolean isInCluster = !cluster.isTerminated() && isPresent(cluster.selfMember());
    if (isInCluster && gate.hasEntities()) {
      return again();
    }
    ActorRef own = marker;
    if (own != null) {
      marker = null;
      system.stop(own);
    }
    return isInCluster && hasMember
        ? isAnyOtherMarked().thenCompose(isMarked -> isMarked ? again() : done())
        : done();
  }

  private CompletionStage<Boolean> isAnyOtherMarked() {
    CurrentClusterState state = cluster.state();
    CompletionStage<Boolean> any = CompletableFuture.completedFuture(false);
    for (Member node : state.getMembers()) {
      boolean isOther = !node.address().equals(cluster.selfAddress());
      if (isOther && isPresent(node) && !state.getUnreachable().contains(node)) {
        any = any.thenCombine(isMarked(node), Boolean::logicalOr);
      }
    }
    return any;
  }

  private static boolean isPresent(Member node) {
    return !node.status().equals(MemberStatus.down())
        && !node.status().equals(MemberStatus.removed());
  }

  private CompletionStage<Boolean> isMarked(Member node) {
    return system
        .actorSelection(node.address() + "/system/" + MARKER)
        .resolveOne(LOOKUP_TIMEOUT)
        .handle((found, absentOrSilent) -> found != null);
  }

  private CompletionStage<Done> again() {
    return Patterns.after(INTERVAL, system, this::awaitEntities);
  }

  private static CompletionStage<Done> done() {
    return CompletableFuture.completedFuture(Done.done());
  }
}
