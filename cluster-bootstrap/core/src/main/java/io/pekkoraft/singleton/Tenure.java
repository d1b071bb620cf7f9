package io.pekkoraft.singleton;

import io.pekkoraft.mailbox.PauseBudget;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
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
 * instance waits for, because a proxy cannot tell them from new work. An instance that does not
 * stop in time is stopped by force, because its behavior may have ignored the stop message, or
 * forgotten it in a restart. That time begins when the message arrives, so a move never cuts
 * earlier work short.
 */
final class Tenure<M> extends AbstractBehavior<Object> {

  /**
   * The messages from the {@link SingletonHost}, the queue and the timers. All other messages are
   * meant for the instance.
   */
  enum Command {
    /** The singleton is to move to another process. */
    HAND_OVER,
    /** The instance has begun to handle its stop message. */
    STOP_ARRIVED,
    /** A stopping instance got a reply from its journal or state store. */
    PROGRESS,
    CHECK_PROGRESS,
    /** The instance has not stopped in time. */
    STOP_OVERDUE,
    /** The instance is still in a handler, long after its stop was overdue. */
    STOP_BLOCKED,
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
   * Tells the tenure that the host stops the instance without its stop message.
   *
   * @param why completes a sentence about the singleton
   */
  record Abort(String why) implements NoSerializationVerificationNeeded {}

  private enum Phase {
    ACTING,
    HANDING_OVER,
    ABORTED
  }

  static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration WARN_AFTER = Duration.ofSeconds(10);

  /** How long an ended tenure forwards messages from remote proxies that have a stale location. */
  private static final Duration LINGER_TIME = Duration.ofSeconds(30);

  /** How often progress renews the time to stop. An instance may persist events for ever. */
  private static final int MAX_RENEWALS = 5;

  private final RaftSingletonActor<M> singleton;
  private final long token;
  private final Local local;
  private final TimerScheduler<Object> timers;
  private final InstanceQueue queue;
  private final ActorRef<Object> instance;

  @SuppressWarnings("FieldCanBeLocal") // The watch lasts while it is referenced.
  private final TokenWatch watch;

  private Phase phase = Phase.ACTING;
  private boolean stopped;
  private int renewals;
  private boolean hasProgressed;

  /** The objects that all tenures of one singleton in this process share. */
  record Local(
      ActorRef<SingletonHost.Command> host,
      ActorRef<Object> proxy,
      PauseBudget budget,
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
    this.local = local;
    this.timers = timers;
    watch =
        TokenWatch.watch(
            new FencingToken(token), () -> local.host().tell(new SingletonHost.Refused(token)));
    Behavior<Object> behavior =
        Behaviors.intercept(() -> new RestartWatch(local.counters()), watch.behaviorOf(singleton));
    queue = InstanceActor.start(context, singleton, behavior, token, mayAct, local);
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
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          Tenure<M> tenure = new Tenure<>(context, timers, singleton, token, mayAct, local);
          onReady.accept(context.getSelf(), tenure.queue);
          return tenure;
        }));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, this::onCommand)
        .onMessage(Abort.class, this::onAbort)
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
      case HAND_OVER -> handOver();
      case STOP_ARRIVED -> onStopArrived();
      case PROGRESS -> onProgress();
      case CHECK_PROGRESS -> checkProgress();
      case STOP_OVERDUE -> onStopOverdue();
      case STOP_BLOCKED -> onStopBlocked();
      case STILL_STOPPING -> warn();
      case LINGER_ENDED -> Behaviors.stopped();
    };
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

  private Behavior<Object> onStopArrived() {
    // The application may send the stop message too.
    if (phase == Phase.HANDING_OVER && !stopped && !timers.isTimerActive(Command.CHECK_PROGRESS)) {
      grantTimeToStop();
    }
    return this;
  }

  private void grantTimeToStop() {
    hasProgressed = false;
    timers.startSingleTimer(Command.CHECK_PROGRESS, timeToStop(getContext().getSystem()));
  }

  private Behavior<Object> onProgress() {
    hasProgressed = true;
    return this;
  }

  /** Returns the time that an instance has at a shutdown, and a tenth more for late timers. */
  static Duration timeToStop(ActorSystem<?> system) {
    long phaseNanos =
        CoordinatedShutdown.get(system)
            .timeout(CoordinatedShutdown.PhaseClusterExiting())
            .toNanos();
    return Duration.ofNanos(phaseNanos).plusNanos(phaseNanos / 10);
  }

  private Behavior<Object> checkProgress() {
    if (hasProgressed && renewals++ < MAX_RENEWALS) {
      // Send the stop message again, because a behavior forgets it if its supervisor restarts the
      // behavior. The time begins now, because the message never arrives if a handler blocks.
      queue.sendStop(InstanceActor.stopMessage(singleton));
      grantTimeToStop();
      return this;
    }
    timers.startSingleTimer(
        Command.STOP_BLOCKED, timeToStop(getContext().getSystem()).multipliedBy(2));
    return onStopOverdue();
  }

  private Behavior<Object> onStopBlocked() {
    getContext()
        .getLog()
        .error(
            "Singleton '{}' with token {} is blocked in a handler since its stop message, and moves"
                + " without waiting for it. Give the calls in that handler a timeout.",
            singleton.name(),
            token);
    local.host().tell(new SingletonHost.Abandoned(token));
    return this;
  }

  private Behavior<Object> onStopOverdue() {
    stopAtOnce(
        "has not stopped in time (raise pekko.coordinated-shutdown.phases.cluster-exiting.timeout"
            + " if it needs longer)");
    return this;
  }

  private Behavior<Object> onAbort(Abort abort) {
    stopAtOnce(abort.why());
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
    timers.cancel(Command.STOP_BLOCKED);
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
