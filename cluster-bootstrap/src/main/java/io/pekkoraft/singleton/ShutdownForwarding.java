package io.pekkoraft.singleton;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;

/**
 * Delays the shutdown of a process that has hosted a singleton. Other processes send to it until
 * they learn of the handover, and its proxy can forward those messages only when it knows the next
 * instance.
 */
final class ShutdownForwarding {
  /** In election timeouts. There may be no next instance, for example when all processes end. */
  private static final int LONGEST_WAIT = 4;

  private ShutdownForwarding() {}

  static void register(ActorSystem<?> system, String name, SingletonCounters counters) {
    // This phase follows the handover, and precedes the node's exit from a Pekko Cluster.
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
            "pekko-raft-forward-" + name,
            () ->
                counters.hasHosted()
                    ? awaitEmptyProxy(system, counters, LONGEST_WAIT)
                    : CompletableFuture.completedFuture(Done.done()));
  }

  private static CompletionStage<Done> awaitEmptyProxy(
      ActorSystem<?> system, SingletonCounters counters, int waitsLeft) {
    return Patterns.after(
        system.settings().config().getDuration("pekko-raft.election-timeout"),
        system,
        () ->
            counters.isProxyEmpty() || waitsLeft == 1
                ? CompletableFuture.completedFuture(Done.done())
                : awaitEmptyProxy(system, counters, waitsLeft - 1));
  }
}
