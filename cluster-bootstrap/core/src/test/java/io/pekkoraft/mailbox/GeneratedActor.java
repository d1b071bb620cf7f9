package io.pekkoraft.mailbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.dispatch.ControlMessage;
import org.apache.pekko.pattern.Patterns;

/**
 * An actor that uses a randomly chosen Pekko feature for each {@link Job} message, and records
 * violations of Pekko's guarantees.
 */
final class GeneratedActor {
  enum Feature {
    TIMERS,
    RECEIVE_TIMEOUT,
    WATCHES,
    STASH,
    ADAPTER,
    PIPE,
    RESTART,
    BACKOFF,
    CONTROL_AWARE_MAILBOX,
    LOSES_LEASE_IN_HANDLER
  }

  record Job(int number) {}

  record Urgent() implements ControlMessage {}

  private record Tick(int key, int job) {}

  private record Reply(int job) {}

  private record Idle() {}

  private record Unstash() {}

  private static final Duration IDLE_AFTER = Duration.ofMillis(60);

  final List<String> broken = new ArrayList<>();
  boolean hasLease = true;
  int jobs;
  int urgent;

  /** The number of urgent messages that have certainly reached the mailbox. */
  int urgentArrived;

  private final List<Feature> features;
  private final SplittableRandom random;
  private final Supplier<Duration> clock;
  private final Runnable endLease;
  private final Map<Integer, Tick> ticks = new HashMap<>();
  private final List<ActorRef<?>> watched = new ArrayList<>();
  private final Set<Reply> replies = new HashSet<>();
  private boolean awaitsIdle;
  private boolean awaitsStart = true;
  private boolean isStashing;
  private boolean isUnstashing;
  private boolean hasStarted;
  private Duration lastMessage = Duration.ZERO;

  GeneratedActor(
      List<Feature> features,
      SplittableRandom random,
      Supplier<Duration> clock,
      Runnable endLease) {
    this.features = features;
    this.random = random;
    this.clock = clock;
    this.endLease = endLease;
  }

  /** Returns the events that the actor still expects. */
  List<Object> awaited() {
    List<Object> all = new ArrayList<>(ticks.values());
    all.addAll(watched);
    all.addAll(replies);
    if (awaitsIdle) {
      all.add(new Idle());
    }
    if (awaitsStart) {
      all.add("the start");
    }
    return all;
  }

  Behavior<Object> behavior() {
    Duration backoff = Duration.ofMillis(30);
    SupervisorStrategy strategy =
        features.contains(Feature.BACKOFF)
            ? SupervisorStrategy.restartWithBackoff(backoff, backoff, 0)
                .withStopChildren(false)
                .withStashCapacity(10_000)
            : SupervisorStrategy.restart().withStopChildren(false);
    Behavior<Object> running =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers ->
                Behaviors.withStash(10_000, stash -> new Running(context, timers, stash).start())));
    return Behaviors.supervise(running)
        .onFailure(IllegalStateException.class, strategy.withLoggingEnabled(false));
  }

  private void check(boolean holds, String otherwise) {
    if (!holds) {
      broken.add(otherwise);
    }
  }

  /** The actor between two restarts. */
  private final class Running {
    private final ActorContext<Object> context;
    private final TimerScheduler<Object> timers;
    private final StashBuffer<Object> stash;

    Running(
        ActorContext<Object> context, TimerScheduler<Object> timers, StashBuffer<Object> stash) {
      this.context = context;
      this.timers = timers;
      this.stash = stash;
    }

    Behavior<Object> start() {
      check(awaitsStart, "it restarted without a reason");
      check(hasLease || !hasStarted, "it restarted during a pause");
      awaitsStart = false;
      hasStarted = true;
      return receive();
    }

    private Behavior<Object> receive() {
      return Behaviors.receive(
          (unused, message) -> onMessage(message),
          (unused, signal) -> {
            check(!(signal instanceof PostStop), "it stopped");
            return signal instanceof Terminated ? onMessage(signal) : Behaviors.same();
          });
    }

    private Behavior<Object> onMessage(Object message) {
      check(hasLease, message + " arrived during a pause");
      Duration quiet = clock.get().minus(lastMessage);
      lastMessage = clock.get();
      if (message instanceof Job job) {
        onJob(job);
      } else if (message instanceof Urgent) {
        urgent++;
      } else if (message instanceof Tick tick) {
        check(ticks.remove(tick.key(), tick), "a cancelled timer fired");
      } else if (message instanceof Reply reply) {
        check(replies.remove(reply), "a reply came twice");
      } else if (message instanceof Terminated ended) {
        check(watched.remove(ended.getRef()), "Terminated came after unwatch");
      } else if (message instanceof Idle) {
        check(awaitsIdle && quiet.compareTo(IDLE_AFTER) >= 0, "a stale receive timeout came");
        awaitIdle(false);
      } else if (message instanceof Unstash) {
        isStashing = false;
        isUnstashing = true;
        Behavior<Object> next = stash.unstashAll(receive());
        isUnstashing = false;
        return next;
      } else {
        broken.add("nobody sent " + message);
      }
      return Behaviors.same();
    }

    private void onJob(Job job) {
      if (isStashing) {
        stash.stash(job);
        return;
      }
      check(job.number() == jobs, job + " came in place of job " + jobs);
      check(urgent >= urgentArrived, "a job came before an urgent message");
      jobs = job.number() + 1;
      if (!isUnstashing && jobs < 100) {
        use(
            features.get(random.nextInt(features.size())),
            Duration.ofMillis(random.nextInt(1, 150)));
      }
    }

    private void use(Feature feature, Duration delay) {
      Reply reply = new Reply(jobs);
      switch (feature) {
        case TIMERS -> useTimer(random.nextInt(2), delay);
        case RECEIVE_TIMEOUT -> awaitIdle(random.nextBoolean());
        case WATCHES -> useWatch(delay);
        case STASH -> {
          isStashing = true;
          timers.startSingleTimer(new Unstash(), delay);
        }
        case ADAPTER -> {
          replies.add(reply);
          context.scheduleOnce(delay, context.messageAdapter(Integer.class, Reply::new), jobs);
        }
        case PIPE -> {
          replies.add(reply);
          context.pipeToSelf(
              Patterns.after(
                  delay, context.getSystem(), () -> CompletableFuture.completedFuture(reply)),
              (result, failure) -> result);
        }
        case RESTART, BACKOFF -> {
          ticks.clear(); // A restart cancels all timers.
          awaitsStart = true;
          throw new IllegalStateException("as the test asked for");
        }
        case LOSES_LEASE_IN_HANDLER -> endLease.run();
        case CONTROL_AWARE_MAILBOX -> {}
      }
    }

    private void useTimer(int key, Duration delay) {
      if (random.nextBoolean()) {
        Tick tick = new Tick(key, jobs);
        ticks.put(key, tick);
        timers.startSingleTimer(key, tick, delay);
      } else {
        ticks.remove(key);
        timers.cancel(key);
      }
    }

    private void useWatch(Duration delay) {
      if (watched.isEmpty() || random.nextBoolean()) {
        ActorRef<String> child =
            context.spawnAnonymous(Behaviors.receiveMessage(stop -> Behaviors.stopped()));
        context.watch(child);
        watched.add(child);
        context.scheduleOnce(delay, child, "stop");
      } else {
        context.unwatch(watched.remove(0));
      }
    }

    private void awaitIdle(boolean awaits) {
      awaitsIdle = awaits;
      if (awaits) {
        context.setReceiveTimeout(IDLE_AFTER, new Idle());
      } else {
        context.cancelReceiveTimeout();
      }
    }
  }
}
