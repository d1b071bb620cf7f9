package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.PausableQueue;
import io.pekkoraft.mailbox.PauseBudget;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The parent actor of one singleton instance. A tenure begins when the singleton is assigned to
 * this process with a new fencing token, and ends when that instance has stopped.
 *
 * <p>The proxies of other processes send their messages to this actor. Its path contains the token,
 * so a late message cannot reach a later instance by accident. The tenure passes messages to the
 * {@link InstanceQueue}, or to this process's proxy once the queue is closed.
 *
 * <p>A stopping instance gets no more messages through a proxy. That includes replies that the
 * instance waits for, because a proxy cannot tell them from new work. If the singleton has no stop
 * message, a stopping instance that makes no progress is stopped by force. Otherwise the
 * singleton's move to another process would never finish.
 */
final class Tenure<M> extends AbstractBehavior<Object> {

  /**
   * The messages from the {@link SingletonHost}, the queue and the timers. All other messages are
   * meant for the instance.
   */
  enum Command {
    /** The lease may have expired or been renewed. */
    CHECK_LEASE,
    /** The singleton is to move to another process. */
    HAND_OVER,
    /** This process has lost the singleton. */
    LOST,
    /**
     * An instance without a stop message has handled the {@code PoisonPill} signal itself, and may
     * stop later.
     */
    STOP_DEFERRED,
    /** An instance that has deferred its stop got a reply from its journal or state store. */
    PROGRESS,
    CHECK_PROGRESS,
    /** The instance has not stopped in time. */
    STOP_OVERDUE,
    STILL_STOPPING,
    /** The time for forwarding late messages has ended. */
    LINGER_ENDED
  }

  /**
   * Tells the host that the instance has stopped.
   *
   * @param byException whether an exception has stopped it
   */
  record InstanceStopped(long token, boolean byException) implements SingletonHost.Command {}

  /**
   * Tells the host that this tenure gives up the singleton. The host releases the token once the
   * instance has stopped.
   */
  record GivenUp(long token) implements SingletonHost.Command {}

  private enum Phase {
    ACTING,
    HANDING_OVER,
    ABORTED
  }

  static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration WARN_AFTER = Duration.ofSeconds(10);

  /** How long an ended tenure forwards messages from remote proxies that have a stale location. */
  private static final Duration LINGER_TIME = Duration.ofSeconds(30);

  private final RaftSingletonActor<M> singleton;
  private final long token;
  private final BooleanSupplier mayAct;
  private final Local local;
  private final TimerScheduler<Object> timers;
  private final InstanceQueue queue;
  private final ActorRef<Object> instance;
  private Phase phase = Phase.ACTING;
  private boolean stopped;
  private boolean paused;
  private boolean isDraining;
  private boolean hasProgressed;

  /**
   * The objects that all tenures of one singleton in this process share.
   *
   * @param pauseReason explains in log messages why this process has no valid lease
   */
  record Local(
      ActorRef<SingletonHost.Command> host,
      ActorRef<Object> proxy,
      PauseBudget budget,
      Supplier<String> pauseReason,
      SingletonCounters counters) {}

  private Tenure(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RaftSingletonActor<M> singleton,
      long token,
      BooleanSupplier mayAct,
      Local local) {
    super(context);
    this.singleton = singleton;
    this.token = token;
    this.mayAct = mayAct;
    this.local = local;
    this.timers = timers;
    local.budget().reset();
    queue = InstanceActor.start(context, singleton, token, mayAct, local);
    instance = Adapter.toTyped(queue.instance());
    local.proxy().tell(new SingletonProxy.Started(token, queue));
    context.watch(instance);
    context.getLog().info("Singleton '{}' acts here, with token {}", singleton.name(), token);
  }

  /**
   * @param onReady called with the tenure and its queue when they can accept messages
   */
  static <M> Behavior<Object> create(
      RaftSingletonActor<M> singleton,
      long token,
      BooleanSupplier mayAct,
      Local local,
      BiConsumer<ActorRef<Object>, InstanceQueue> onReady) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Tenure<M> tenure = new Tenure<>(context, timers, singleton, token, mayAct, local);
                  onReady.accept(context.getSelf(), tenure.queue);
                  return tenure;
                }));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, this::onCommand)
        .onAnyMessage(this::onMessage)
        .onSignal(Terminated.class, this::onInstanceStopped)
        .build();
  }

  private Behavior<Object> onMessage(Object message) {
    var sender = Adapter.toClassic(getContext()).sender();
    if (!queue.offer(message, sender)) {
      Adapter.toClassic(local.proxy()).tell(message, sender);
    }
    return this;
  }

  private Behavior<Object> onCommand(Command command) {
    return switch (command) {
      case CHECK_LEASE -> checkLease();
      case HAND_OVER -> handOver();
      case LOST -> lost();
      case STOP_DEFERRED -> onStopDeferred();
      case PROGRESS -> onProgress();
      case CHECK_PROGRESS -> checkProgress();
      case STOP_OVERDUE -> onStopOverdue();
      case STILL_STOPPING -> warn();
      case LINGER_ENDED -> Behaviors.stopped();
    };
  }

  /** Pauses or resumes the instance. A timer repeats the check during a pause. */
  private Behavior<Object> checkLease() {
    if (stopped || phase == Phase.ABORTED) {
      return this;
    }
    if (mayAct.getAsBoolean()) {
      resume();
    } else {
      pause();
    }
    return this;
  }

  private void pause() {
    if (!paused) {
      paused = true;
      local.counters().paused(queue::numberOfMessages);
      timers.cancel(Command.CHECK_PROGRESS);
      getContext()
          .getLog()
          .warn(
              "Singleton '{}' with token {} is paused: its lease has expired and is not renewed"
                  + " yet",
              singleton.name(),
              token);
    }
    local.budget().measure();
    if (local.budget().isSpent()) {
      local.host().tell(new GivenUp(token));
      stopAtOnce(
          "has too many waiting messages for the heap, and will be assigned again ("
              + local.pauseReason().get()
              + ")");
    } else if (!timers.isTimerActive(Command.CHECK_LEASE)) {
      timers.startSingleTimer(Command.CHECK_LEASE, POLL_INTERVAL);
    }
  }

  private void resume() {
    if (paused) {
      paused = false;
      local.counters().resumed();
      local.budget().reset();
      scheduleProgressCheck();
      getContext()
          .getLog()
          .warn(
              "Singleton '{}' with token {} goes on: its lease is valid again",
              singleton.name(),
              token);
    }
    PausableQueue.wake(queue.instance());
  }

  private Behavior<Object> handOver() {
    if (phase == Phase.ACTING) {
      phase = Phase.HANDING_OVER;
      queue.close();
      if (!stopped) {
        getContext()
            .getLog()
            .info(
                "Singleton '{}' with token {} is being handed over: stopping",
                singleton.name(),
                token);
        queue.sendStop(InstanceActor.stopMessage(singleton));
        timers.startTimerWithFixedDelay(Command.STILL_STOPPING, WARN_AFTER);
      }
    }
    return lingerIfEnded();
  }

  private Behavior<Object> onStopDeferred() {
    isDraining = true;
    hasProgressed = false;
    scheduleProgressCheck();
    return this;
  }

  private Behavior<Object> onProgress() {
    hasProgressed = true;
    return this;
  }

  /**
   * Schedules a check that a stopping instance makes progress. The interval starts again after a
   * pause. An instance with a stop message is never checked, because it may be waiting for a future
   * or a child whose progress is not visible here.
   */
  private void scheduleProgressCheck() {
    if (isDraining && !paused) {
      long phaseNanos =
          CoordinatedShutdown.get(getContext().getSystem())
              .timeout(CoordinatedShutdown.PhaseClusterExiting())
              .toNanos();
      timers.startSingleTimer(Command.CHECK_PROGRESS, Duration.ofNanos(phaseNanos));
    }
  }

  private Behavior<Object> checkProgress() {
    if (!hasProgressed) {
      return onStopOverdue();
    }
    // Send the stop signal again, because a behavior forgets the signal if its supervisor restarts
    // the behavior.
    isDraining = false;
    queue.sendStop(InstanceActor.stopMessage(singleton));
    return this;
  }

  private Behavior<Object> onStopOverdue() {
    stopAtOnce(
        "has not stopped in time (raise pekko.coordinated-shutdown.phases.cluster-exiting.timeout"
            + " if it needs longer)");
    return this;
  }

  private Behavior<Object> lost() {
    stopAtOnce("is lost");
    return lingerIfEnded();
  }

  private void stopAtOnce(String why) {
    if (phase != Phase.ABORTED && !stopped) {
      queue.abort();
      getContext()
          .getLog()
          .warn("Singleton '{}' with token {} {}: stopped at once", singleton.name(), token, why);
      timers.startTimerWithFixedDelay(Command.STILL_STOPPING, WARN_AFTER);
    }
    phase = Phase.ABORTED;
  }

  private Behavior<Object> warn() {
    getContext()
        .getLog()
        .warn(
            "Singleton '{}' with token {} has still not stopped, {}. No new instance starts here"
                + " until it has stopped.",
            singleton.name(),
            token,
            phase == Phase.ABORTED || singleton.stopMessage().isEmpty()
                ? "because it is paused or still at work"
                : "though its stop message was sent. It has to stop itself, and gets no more"
                    + " messages through a proxy");
    return this;
  }

  private Behavior<Object> onInstanceStopped(Terminated terminated) {
    stopped = true;
    timers.cancel(Command.STILL_STOPPING);
    timers.cancel(Command.CHECK_LEASE);
    timers.cancel(Command.CHECK_PROGRESS);
    if (phase != Phase.ACTING) {
      getContext()
          .getLog()
          .info("Singleton '{}' with token {} has stopped", singleton.name(), token);
    } else {
      stoppedByItself(terminated);
    }
    local.host().tell(new InstanceStopped(token, terminated instanceof ChildFailed));
    return lingerIfEnded();
  }

  private void stoppedByItself(Terminated terminated) {
    String consequence =
        "it is not restarted, and its messages wait, until the singleton moves to another node";
    if (terminated instanceof ChildFailed failure) {
      getContext()
          .getLog()
          .error(
              "Singleton '{}' with token {} has failed: {}",
              singleton.name(),
              token,
              consequence,
              failure.getCause());
    } else {
      getContext()
          .getLog()
          .warn(
              "Singleton '{}' with token {} has stopped by itself: {}",
              singleton.name(),
              token,
              consequence);
    }
  }

  private Behavior<Object> lingerIfEnded() {
    if (stopped && phase != Phase.ACTING) {
      timers.startSingleTimer(Command.LINGER_ENDED, LINGER_TIME);
    }
    return this;
  }
}
