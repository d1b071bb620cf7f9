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
 * Delays the shutdown of a process that has hosted a singleton. Other processes keep sending
 * messages to this process until they learn of the handover. The local proxy can forward those
 * messages only once it knows where the next instance runs.
 */
final class ShutdownForwarding {
  /**
   * The maximum number of polls while waiting for the next instance. The wait is limited because
   * there may be no next instance, for example when all processes end.
   */
  private static final int MAX_WAIT_STEPS = 4;

  /**
   * The phases of the coordinated shutdown that this class can delay. A phase waits only if the
   * instance has already stopped when the phase begins. The first phase comes before the node's
   * exit from a Pekko Cluster. The second comes after the shutdown has waited for an instance that
   * is slow to stop.
   *
   * <p>If the first phase has waited, the second one waits only if the proxy still has messages.
   * That second wait is needed during a migration from Pekko's singleton, where the next host
   * becomes available only when this node exits.
   */
  private static final List<String> PHASES =
      List.of(
          CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
          CoordinatedShutdown.PhaseClusterExitingDone());

  /**
   * The phases in which an instance that still runs is stopped by force. The termination of the
   * actor system would stop it too, but would close the connections before the instance's unhandled
   * messages could reach a successor.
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

  /**
   * Set if the instance was still running in one of the {@link #LAST_PHASES}. The stage completes
   * when that instance has stopped and the wait for its successor is over.
   */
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
    return awaitEmptyProxy(step(timeout), MAX_WAIT_STEPS);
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
    // Give up just before the phase times out. With `recover = off`, a timeout aborts the shutdown.
    return forwarded.applyToEither(
        Patterns.after(timeout.minus(timeout.dividedBy(10)), system, () -> DONE), done -> done);
  }

  private CompletionStage<Done> awaitStop(Duration step) {
    return counters.isHosting()
        ? Patterns.after(Tenure.POLL_INTERVAL, system, () -> awaitStop(step))
        : awaitEmptyProxy(step, MAX_WAIT_STEPS);
  }

  /**
   * Returns the polling interval. It is one election timeout, or shorter if {@link #MAX_WAIT_STEPS}
   * polls would otherwise not fit into the phase's timeout.
   */
  private Duration step(Duration timeout) {
    Duration election = system.settings().config().getDuration("pekko-raft.election-timeout");
    return Duration.ofNanos(Math.min(election.toNanos(), timeout.toNanos() / (MAX_WAIT_STEPS + 1)));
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
