package io.pekkoraft.product;

import io.pekkoraft.singleton.RaftSingleton;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The singleton actor of {@link SingletonWorkload}. Its process sends it numbered jobs, and a burst
 * of them during the first pause, which is when the singleton first has no lease. Each job restarts
 * a timer and toggles a receive timeout, so the mailbox holds stale timer messages after a pause.
 * The actor must never receive those. Some instances need five seconds to stop at a shutdown, and
 * some ignore their stop message. Each has a child that works on a timer.
 */
final class SingletonInstance {
  static final String STOP = "stop";

  private static final int JOB_EVERY_MILLIS = 150;
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  /** More messages than a singleton proxy can buffer. */
  private static final int BURST = 1100;

  /** A child may notice the end of the lease late, and the lease may come and go. */
  private static final int MAX_STEPS_WITHOUT_LEASE = 4;

  private record Job(int number) {}

  private record Overdue(int jobs) {}

  private record Idle(int jobs) {}

  private record Finished() {}

  private final Run run;
  private final AppProcess process;
  private final BooleanSupplier hasLease;
  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private int sent;
  private int handled;
  private boolean hasPaused;
  private boolean isStopped;
  private long pauses;
  private long pausedMillis;

  /**
   * Becomes true at the stop message, and false again when the instance finishes or is found to
   * have no lease.
   */
  private boolean isFinishing;

  private SingletonInstance(
      Run run,
      AppProcess process,
      BooleanSupplier hasLease,
      ActorContext<Object> context,
      TimerScheduler<Object> timers) {
    this.run = run;
    this.process = process;
    this.hasLease = hasLease;
    this.context = context;
    this.timers = timers;
  }

  /**
   * @param onRequest receives the number in each message that arrives through a proxy
   */
  static Behavior<String> create(
      Run run, AppProcess process, BooleanSupplier hasLease, IntConsumer onRequest) {
    return Behaviors.<Object>setup(context ->
            Behaviors.withTimers(timers ->
                new SingletonInstance(run, process, hasLease, context, timers).start(onRequest)))
        .narrow();
  }

  private Behavior<Object> start(IntConsumer onRequest) {
    sendJobs(context.getSelf());
    context.spawnAnonymous(Behaviors.<Integer>withTimers(this::child));
    return Behaviors.receive(Object.class)
        .onMessage(Job.class, this::onJob)
        .onMessage(Overdue.class, timer -> requireCurrent(timer, timer.jobs()))
        .onMessage(Idle.class, timeout -> requireCurrent(timeout, timeout.jobs()))
        .onMessageEquals(STOP, this::onStop)
        .onMessage(
            Finished.class,
            finished -> {
              isFinishing = false;
              return Behaviors.stopped();
            })
        .onMessage(
            String.class,
            request -> {
              onRequest.accept(Integer.parseInt(request));
              return Behaviors.same();
            })
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  /** Each message counts the preceding steps without a lease. */
  private Behavior<Integer> child(TimerScheduler<Integer> steps) {
    steps.startSingleTimer(0, TIMEOUT);
    return Behaviors.receiveMessage(withoutLease -> {
      run.require(
          withoutLease <= MAX_STEPS_WITHOUT_LEASE,
          Invariant.WORK_ENDS_WITH_LEASE,
          () -> "the child of the singleton at " + process.node + " works without a lease");
      steps.startSingleTimer(hasLease.getAsBoolean() ? 0 : withoutLease + 1, TIMEOUT);
      return Behaviors.same();
    });
  }

  private void requireShortPause(boolean isPaused) {
    long count =
        RaftSingleton.get(process.system).status(SingletonWorkload.NAME).orElseThrow().pauses();
    pausedMillis = isPaused && count == pauses ? pausedMillis + JOB_EVERY_MILLIS : 0;
    pauses = count;
    Duration election =
        process.system.settings().config().getDuration("pekko-raft.election-timeout");
    run.require(
        pausedMillis < 7 * election.toMillis(),
        Invariant.WORK_ENDS_WITH_LEASE,
        () ->
            "the singleton at %s lives %d ms after its lease"
                .formatted(process.node, pausedMillis));
  }

  private void sendJobs(ActorRef<Object> self) {
    if (isStopped) {
      return;
    }
    boolean isPaused = !hasLease.getAsBoolean();
    for (int left = isPaused && !hasPaused ? BURST : 1; left > 0; left--) {
      self.tell(new Job(sent++));
    }
    hasPaused |= isPaused;
    requireShortPause(isPaused);
    isFinishing &= !isPaused;
    process.finishAfter(JOB_EVERY_MILLIS, () -> sendJobs(self));
  }

  private Behavior<Object> onJob(Job job) {
    requireCurrent(job, job.number());
    handled++;
    timers.startSingleTimer(Overdue.class, new Overdue(handled), TIMEOUT);
    if (handled % 2 == 0) {
      context.setReceiveTimeout(TIMEOUT, new Idle(handled));
    } else {
      context.cancelReceiveTimeout();
    }
    return Behaviors.same();
  }

  private Behavior<Object> requireCurrent(Object message, int jobs) {
    run.require(
        jobs == handled,
        Invariant.PAUSE_IS_UNSEEN,
        () -> "the singleton at %s got %s after %d jobs".formatted(process.node, message, handled));
    return Behaviors.same();
  }

  private Behavior<Object> onStop() {
    if (handled % 8 == 7) {
      return Behaviors.same();
    }
    if (process.isAlive() || handled % 2 == 0) {
      return Behaviors.stopped();
    }
    isFinishing = true;
    timers.startSingleTimer(new Finished(), Duration.ofSeconds(5));
    return Behaviors.same();
  }

  private Behavior<Object> onStopped() {
    isStopped = true;
    run.require(
        !isFinishing || !hasLease.getAsBoolean(),
        Invariant.SINGLETON_FINISHES,
        () -> "the singleton at " + process.node + " was stopped before it had finished");
    return Behaviors.same();
  }
}
