package io.pekkoraft.downing.actor;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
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
import org.jspecify.annotations.Nullable;

/**
 * Delays the shutdown of a Cluster node that hosts a Raft member. If other nodes shut down at the
 * same time, this node stays in the Cluster until their entities, and then their singletons, have
 * stopped. When all nodes are stopped at once, the quickest nodes would otherwise stop their Raft
 * members too early, and actors that are still finishing their work would lose the journal and the
 * leases.
 *
 * <p>There is one barrier for entities and one for singletons. A node runs a marker actor from the
 * start of its shutdown until its own entities (or singletons) have stopped. It removes its own
 * marker before it waits for other nodes' markers, which prevents deadlock. The wait runs in the
 * phase in which Pekko stops those actors, and is limited by that phase's timeout. The barrier has
 * no phase of its own, because adding one would override the application's phase order.
 */
final class ShutdownBarrier {
  /** The barrier avoids the default dispatcher, because entities may block it. */
  private static final String DISPATCHER = "pekko.actor.internal-dispatcher";

  private static final String ENTITIES = "pekko-raft-stopping-entities";
  private static final String SINGLETONS = "pekko-raft-stopping-pekko-singletons";
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final ExtendedActorSystem system;
  private final Cluster cluster;
  private final String name;
  private final BooleanSupplier hasActors;
  private final BooleanSupplier waitsForOthers;
  private final CompletableFuture<Done> passed = new CompletableFuture<>();
  private volatile @Nullable ActorRef marker;

  private ShutdownBarrier(
      ActorSystem<?> system,
      BooleanSupplier waitsForOthers,
      String name,
      BooleanSupplier hasActors) {
    this.system = (ExtendedActorSystem) system.classicSystem();
    this.waitsForOthers = waitsForOthers;
    cluster = Cluster.get(system);
    this.name = name;
    this.hasActors = hasActors;
  }

  /**
   * @param keepsSingletons whether Pekko lets the singletons run until the actor system ends
   */
  static void register(ActorSystem<?> system, boolean hasMember, BooleanSupplier keepsSingletons) {
    Gate gate = Gate.of(system);
    ShutdownBarrier entities =
        new ShutdownBarrier(system, () -> hasMember, ENTITIES, gate.work()::hasEntities);
    // Wait for only 90% of the phase's timeout. If entities are still running then, the remaining
    // time lets the other nodes learn of that before this node is removed.
    entities.addTo(CoordinatedShutdown.PhaseClusterShardingShutdownRegion(), 90, () -> {});
    var unused = entities.passed.thenRun(gate.work()::onHandOffOver);
    BooleanSupplier stopsSingleton = () -> !keepsSingletons.getAsBoolean() && gate.hostsSingleton();
    // If this node has hosted a singleton and another node stays up, this node must not wait for
    // other nodes' singletons. The staying node asks to take over a singleton only after this node
    // is removed from the Cluster.
    BooleanSupplier waits =
        () -> hasMember && !(gate.work().hasHostedSingleton() && isAnyOtherUp(Cluster.get(system)));
    new ShutdownBarrier(system, waits, SINGLETONS, stopsSingleton)
        .addTo(CoordinatedShutdown.PhaseClusterExiting(), 98, gate::refuseFurtherSingletons);
  }

  /**
   * @param percent the longest wait, as a percentage of the phase's timeout. Reaching the timeout
   *     would abort the shutdown if the phase has {@code recover = off}
   */
  private void addTo(String phase, int percent, Runnable beforeWait) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), name, this::mark);
    Duration limit = Duration.ofMillis(shutdown.timeout(phase).toMillis() * percent / 100);
    shutdown.addTask(
        phase,
        name,
        () -> {
          beforeWait.run();
          return await(limit);
        });
  }

  private CompletionStage<Done> mark() {
    marker = system.systemActorOf(Props.empty().withDispatcher(DISPATCHER), name);
    return CompletableFuture.completedFuture(Done.done());
  }

  private void unmark() {
    ActorRef own = marker;
    if (own != null) {
      marker = null;
      system.stop(own);
    }
  }

  private CompletionStage<Done> await(Duration limit) {
    after(limit, this::pass);
    check();
    return passed;
  }

  private void check() {
    if (passed.isDone() || cluster.isTerminated() || !isPresent(cluster.selfMember())) {
      pass();
    } else if (hasActors.getAsBoolean()) {
      after(INTERVAL, this::check);
    } else if (waitsForOthers.getAsBoolean()) {
      unmark();
      var unused = isAnyOtherMarked().thenAccept(this::onLookup);
    } else {
      pass();
    }
  }

  private void onLookup(boolean isAnyMarked) {
    if (isAnyMarked) {
      after(INTERVAL, this::check);
    } else {
      pass();
    }
  }

  private void pass() {
    unmark();
    passed.complete(Done.done());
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

  private static boolean isAnyOtherUp(Cluster cluster) {
    return cluster
        .state()
        .members()
        .exists(node ->
            node.status().equals(MemberStatus.up())
                && !node.address().equals(cluster.selfAddress()));
  }

  private static boolean isPresent(Member node) {
    return !node.status().equals(MemberStatus.down())
        && !node.status().equals(MemberStatus.removed());
  }

  private CompletionStage<Boolean> isMarked(Member node) {
    return system
        .actorSelection(node.address() + "/system/" + name)
        .resolveOne(LOOKUP_TIMEOUT)
        .handle((found, absentOrSilent) -> found != null);
  }

  private void after(Duration delay, Runnable task) {
    var unused =
        system.scheduler().scheduleOnce(delay, task, system.dispatchers().lookup(DISPATCHER));
  }
}
