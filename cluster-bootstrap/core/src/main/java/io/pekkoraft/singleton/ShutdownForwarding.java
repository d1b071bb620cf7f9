package io.pekkoraft.singleton;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /**
   * The delay is in the first of these phases at whose start the instance has stopped. One precedes
   * the node's exit from a Pekko Cluster, and the other follows the wait for a slow instance.
   *
   * <p>The second phase waits again if messages are left. During a move from Pekko's singleton, the
   * next host offers itself only when this node exits.
   */
  private static final List<String> PHASES =
      List.of(
          CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
          CoordinatedShutdown.PhaseClusterExitingDone());

  private ShutdownForwarding() {}

  static void register(ActorSystem<?> system, String name, SingletonCounters counters) {
    AtomicBoolean hasWaited = new AtomicBoolean();
    for (String phase : PHASES) {
      CoordinatedShutdown.get(system)
          .addTask(
              phase,
              "pekko-raft-forward-" + name,
              () ->
                  counters.hasHosted()
                          && !counters.isHosting()
                          && (!hasWaited.getAndSet(true) || !counters.isProxyEmpty())
                      ? awaitEmptyProxy(system, counters, step(system, phase), LONGEST_WAIT)
                      : CompletableFuture.completedFuture(Done.done()));
    }
  }

  /** An election timeout, or less if all steps would not end well within the phase's timeout. */
  private static Duration step(ActorSystem<?> system, String phase) {
    Duration election = system.settings().config().getDuration("pekko-raft.election-timeout");
    long phaseNanos = CoordinatedShutdown.get(system).timeout(phase).toNanos();
    return Duration.ofNanos(Math.min(election.toNanos(), phaseNanos / (LONGEST_WAIT + 1)));
  }

  private static CompletionStage<Done> awaitEmptyProxy(
      ActorSystem<?> system, SingletonCounters counters, Duration step, int waitsLeft) {
    return Patterns.after(
        step,
        system,
        () ->
            counters.isProxyEmpty() || waitsLeft == 1
                ? CompletableFuture.completedFuture(Done.done())
                : awaitEmptyProxy(system, counters, step, waitsLeft - 1));
  }
}
