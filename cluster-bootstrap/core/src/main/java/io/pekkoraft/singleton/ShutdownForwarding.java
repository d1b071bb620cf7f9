package io.pekkoraft.singleton;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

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

  /**
   * An instance that still runs in these phases has had its time. The actor system would stop it
   * next, but would close the connections before a successor could get its messages.
   */
  private static final List<String> LAST_PHASES =
      List.of(
          CoordinatedShutdown.PhaseClusterShutdown(),
          CoordinatedShutdown.PhaseBeforeActorSystemTerminate());

  private static final CompletionStage<Done> DONE = CompletableFuture.completedFuture(Done.done());

  private final ActorSystem<?> system;
  private final ActorRef<SingletonHost.Command> host;
  private final SingletonCounters counters;
  private volatile boolean hasWaited;

  /** Completes when an overdue instance has stopped, and the wait for its successor is over. */
  private volatile @Nullable CompletionStage<Done> overdue;

  private ShutdownForwarding(
      ActorSystem<?> system, ActorRef<SingletonHost.Command> host, SingletonCounters counters) {
    this.system = system;
    this.host = host;
    this.counters = counters;
  }

  static void register(
      ActorSystem<?> system,
      String name,
      ActorRef<SingletonHost.Command> host,
      SingletonCounters counters) {
    ShutdownForwarding forwarding = new ShutdownForwarding(system, host, counters);
    forwarding.addTasks(PHASES, name, forwarding::afterStop);
    forwarding.addTasks(LAST_PHASES, name, forwarding::stopOverdue);
  }

  private void addTasks(
      List<String> phases, String name, Function<Duration, CompletionStage<Done>> task) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    for (String phase : phases) {
      Duration timeout = Duration.ofNanos(shutdown.timeout(phase).toNanos());
      shutdown.addTask(phase, "pekko-raft-forward-" + name, () -> task.apply(timeout));
    }
  }

  private CompletionStage<Done> afterStop(Duration timeout) {
    if (!counters.hasHosted() || counters.isHosting() || (hasWaited && counters.isProxyEmpty())) {
      return DONE;
    }
    hasWaited = true;
    return awaitEmptyProxy(step(timeout), LONGEST_WAIT);
  }

  private CompletionStage<Done> stopOverdue(Duration timeout) {
    if (hasWaited || !counters.hasBegunHandOver()) {
      return DONE;
    }
    CompletionStage<Done> forwarded = overdue;
    if (forwarded == null) {
      host.tell(new SingletonHost.ShutdownEnds());
      forwarded = awaitStop(step(timeout));
      overdue = forwarded;
    }
    // A phase that times out aborts the shutdown if it has `recover = off`.
    return forwarded.applyToEither(
        Patterns.after(timeout.minus(timeout.dividedBy(10)), system, () -> DONE), done -> done);
  }

  private CompletionStage<Done> awaitStop(Duration step) {
    return counters.isHosting()
        ? Patterns.after(Tenure.LOOK_AGAIN_AFTER, system, () -> awaitStop(step))
        : awaitEmptyProxy(step, LONGEST_WAIT);
  }

  /** An election timeout, or less if all steps would not end well within the phase's timeout. */
  private Duration step(Duration timeout) {
    Duration election = system.settings().config().getDuration("pekko-raft.election-timeout");
    return Duration.ofNanos(Math.min(election.toNanos(), timeout.toNanos() / (LONGEST_WAIT + 1)));
  }

  private CompletionStage<Done> awaitEmptyProxy(Duration step, int waitsLeft) {
    return Patterns.after(
        step,
        system,
        () ->
            counters.isProxyEmpty() || waitsLeft == 1
                ? DONE
                : awaitEmptyProxy(step, waitsLeft - 1));
  }
}
