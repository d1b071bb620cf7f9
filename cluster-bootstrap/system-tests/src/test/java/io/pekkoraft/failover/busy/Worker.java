package io.pekkoraft.failover.busy;

import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** A singleton that reports its work. A job is the text {@code job ID MILLISECONDS}. */
final class Worker extends AbstractBehavior<String> {
  static final String STOP = "stop";
  private static final long STEP_NANOS = Duration.ofMillis(50).toNanos();

  private final String singleton;
  private final TimerScheduler<String> timers;
  private final long startedNanos = System.nanoTime();

  private Worker(ActorContext<String> context, TimerScheduler<String> timers, String singleton) {
    super(context);
    this.singleton = singleton;
    this.timers = timers;
    Report.say("started", singleton, startedNanos);
    timers.startSingleTimer("tick", Duration.ZERO);
  }

  static Behavior<String> create(String singleton) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Worker(context, timers, singleton)));
  }

  @Override
  public Receive<String> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(STOP, Behaviors::stopped)
        .onAnyMessage(message -> onMessage(message.split(" ", -1)))
        .build();
  }

  private Behavior<String> onMessage(String[] words) {
    switch (words[0]) {
      case "job" -> work(words[1], Duration.ofMillis(Long.parseLong(words[2])));
      case "cancel" -> timers.cancel("expired " + words[1]);
      case "expired" -> Report.say("expired", singleton);
      case "tick" -> {
        // Each tick schedules the next, so the test notices a lost tick.
        Report.say("tick", singleton);
        step();
        timers.startSingleTimer("tick", Duration.ofMillis(100));
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return this;
  }

  private void work(String id, Duration time) {
    Report.say("handled", singleton, id);
    // The cancellation reaches the mailbox before the timer fires, so the actor must never receive
    // the timer's message.
    getContext().getSelf().tell("cancel " + id);
    timers.startSingleTimer("expired " + id, Duration.ofMillis(10));
    long end = System.nanoTime() + time.toNanos();
    do {
      Waiting.letPassUntil(Math.min(end, System.nanoTime() + STEP_NANOS));
      step();
    } while (System.nanoTime() < end);
  }

  private void step() {
    Report.say("step", singleton, startedNanos, System.nanoTime());
  }
}
