package io.pekkoraft.singleton;

import java.time.Duration;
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
  /** In steps. There may be no next instance, for example when all processes end. */
  private static final int LONGEST_WAIT = 4;

  /** This phase follows the handover, and precedes the node's exit from a Pekko Cluster. */
  private static final String PHASE = CoordinatedShutdown.PhaseClusterShardingShutdownRegion();

  private ShutdownForwarding() {}

  static void register(ActorSystem<?> system, String name, SingletonCounters counters) {
    CoordinatedShutdown.get(system)
        .addTask(
            PHASE,
            "pekko-raft-forward-" + name,
            () ->
                counters.hasHosted()
                    ? awaitEmptyProxy(system, counters, LONGEST_WAIT)
                    : CompletableFuture.completedFuture(Done.done()));
  }

  /** An election timeout, or less if all steps would not end well within the phase's timeout. */
  private static Duration step(ActorSystem<?> system) {
    Duration election = system.settings().config().getDuration("pekko-raft.election-timeout");
    long phaseNanos = CoordinatedShutdown.get(system).timeout(PHASE).toNanos();
    return Duration.ofNanos(Math.min(election.toNanos(), phaseNanos / (LONGEST_WAIT + 1)));
  }

  private static CompletionStage<Done> awaitEmptyProxy(
      ActorSystem<?> system, SingletonCounters counters, int waitsLeft) {
    return Patterns.after(
        step(system),
        system,
        () ->
            counters.isProxyEmpty() || waitsLeft == 1
                ? CompletableFuture.completedFuture(Done.done())
                : awaitEmptyProxy(system, counters, waitsLeft - 1));
  }
}
