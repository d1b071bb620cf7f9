package io.pekkoraft.singleton.contract;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.jspecify.annotations.Nullable;

/**
 * A singleton under test, with the history of all its instances. An instance records {@code start},
 * each of its messages, and {@code end}.
 */
final class Subject {
  /** A message that is only counted, and is not recorded in the history. */
  static final String PING = "ping";

  private final Form form;
  private final Queue<String> history = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pings = new AtomicInteger();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private Function<Behavior<String>, SingletonActor<String>> description;
  private UnaryOperator<ClusterSingletonSettings> settings = UnaryOperator.identity();
  private volatile @Nullable ActorContext<String> latest;

  Subject(Form form, String name) {
    this.form = form;
    description = behavior -> SingletonActor.of(behavior, name).withStopMessage("stop");
  }

  static String[] numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
  }

  void describe(Function<Behavior<String>, SingletonActor<String>> newDescription) {
    description = newDescription;
  }

  void configure(UnaryOperator<ClusterSingletonSettings> newSettings) {
    settings = newSettings;
  }

  ActorRef<String> init(ActorSystem<?> system) {
    return form.init(
        system,
        description
            .apply(behavior())
            .withSettings(settings.apply(ClusterSingletonSettings.create(system))));
  }

  void tell(ActorSystem<?> from, String... messages) {
    List.of(messages).forEach(init(from)::tell);
  }

  /** Unblocks an instance that is handling the message {@code hold} or {@code hold-and-arm}. */
  void release() {
    released.complete(true);
  }

  void record(String event) {
    history.add(event);
  }

  String history() {
    return String.join(" ", history);
  }

  int instances() {
    return Collections.frequency(history, "start");
  }

  int running() {
    return instances() - Collections.frequency(history, "end");
  }

  int pings() {
    return pings.get();
  }

  ActorSystem<Void> host() {
    return Objects.requireNonNull(latest).getSystem();
  }

  ActorRef<String> instance() {
    return Objects.requireNonNull(latest).getSelf();
  }

  private Behavior<String> behavior() {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Instance(context, timers)));
  }

  @Override
  public String toString() {
    return history();
  }

  private final class Instance extends AbstractBehavior<String> {
    private final TimerScheduler<String> timers;
    private Runnable disarm = () -> {};

    Instance(ActorContext<String> context, TimerScheduler<String> timers) {
      super(context);
      this.timers = timers;
      latest = context;
      record("start");
    }

    @Override
    public Receive<String> createReceive() {
      return newReceiveBuilder()
          .onMessageEquals(
              PING,
              () -> {
                pings.incrementAndGet();
                return this;
              })
          .onAnyMessage(this::onMessage)
          .onSignal(
              PostStop.class,
              signal -> {
                record("end");
                return this;
              })
          .build();
    }

    private Behavior<String> onMessage(String message) {
      record(message);
      switch (message) {
        case "stop" -> {
          return Behaviors.stopped();
        }
        case "stop-in-7s" -> timers.startSingleTimer("stop", Duration.ofSeconds(7));
        case "fail" -> throw new IllegalStateException("The test asked for a failure.");
        case "hold" -> released.join();
        case "disarm" -> disarm.run();
        case "hold-and-arm" -> holdAndArm();
        case "blocking?" -> record("" + Thread.currentThread().getName().contains("blocking"));
        case "sender?" -> record(Adapter.toClassic(getContext()).sender().path().name());
        case "traced?" -> record("" + TracingDispatcher.isTraced(getContext()));
        default -> {}
      }
      return this;
    }

    /**
     * Blocks until {@link Subject#release} is called. Then starts a timer, and watches a child that
     * stops at once. The messages of the timer and the watch queue up behind those already in the
     * mailbox.
     */
    private void holdAndArm() {
      released.join();
      ActorRef<String> child = getContext().spawnAnonymous(Behaviors.empty());
      getContext().watchWith(child, "terminated");
      getContext().stop(child);
      timers.startSingleTimer("timer", Duration.ofMillis(1));
      disarm =
          () -> {
            timers.cancel("timer");
            getContext().unwatch(child);
          };
    }
  }
}
