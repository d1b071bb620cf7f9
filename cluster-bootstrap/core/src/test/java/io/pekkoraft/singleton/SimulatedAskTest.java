package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Routers;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Simulates an application that asks a singleton in every way, under faults. {@code
 * -Draft.ask.repeats} sets how often the seed is repeated.
 */
@Tag("slow")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class SimulatedAskTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final String TICK = "tick";
  private static final ServiceKey<Command> RELAYS = ServiceKey.create(Command.class, "relays");

  interface Command {}

  record Next(ActorRef<Integer> replyTo) implements Command {}

  record NextEven(ActorRef<StatusReply<Integer>> replyTo) implements Command {}

  record Crash(String why) implements Command {}

  private record Run(long traceHash, long steps, List<String> outcomes) {}

  @Test
  void every_form_of_ask_is_answered_or_times_out_and_the_seed_repeats_the_run() {
    Run first = run();
    for (String form :
        List.of("ask", "status", "chain", "both", "all", "retry", "stream", "routed", "short")) {
      assertThat(first.outcomes()).anyMatch(line -> line.matches(".* " + form + " \\d+"));
      assertThat(first.outcomes()).anyMatch(line -> line.endsWith(form + " TimeoutException"));
    }
    assertThat(first.outcomes())
        .anyMatch(line -> line.endsWith("status ErrorMessage"))
        .anyMatch(line -> line.endsWith("lease true"))
        .anyMatch(line -> line.endsWith("lease false"));
    for (int i = 0; i < Integer.getInteger("raft.ask.repeats", 1); i++) {
      assertThat(run()).isEqualTo(first);
    }
    System.out.printf("trace %x, outcomes %x%n", first.traceHash(), first.outcomes().hashCode());
  }

  private static Run run() {
    List<String> outcomes = new ArrayList<>();
    try (ApplicationCluster cluster =
        ApplicationTestKit.ofGuardian(name -> client(name, outcomes))
            .config(
                """
                include classpath("pekko-raft-application.conf")
                pekko.actor.serialization-bindings { "%s" = jackson-json }
                """
                    .formatted(Command.class.getName()))
            .start()) {
      cluster.elapse(Duration.ofSeconds(4));
      cluster.faults(Duration.ofSeconds(5));
      cluster.isolate("a");
      cluster.elapse(Duration.ofSeconds(2));
      cluster.isolate("b");
      cluster.elapse(Duration.ofSeconds(5));
      return new Run(cluster.world().traceHash(), cluster.world().steps(), outcomes);
    }
  }

  private static Behavior<Command> counter(int count) {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Next next) {
        next.replyTo().tell(count);
      } else if (command instanceof NextEven even) {
        even.replyTo().tell(count % 2 == 0 ? StatusReply.success(count) : StatusReply.error("odd"));
      }
      return counter(count + 1);
    });
  }

  /** Passes commands on. After a crash, it keeps them for a backoff with a random length. */
  private static Behavior<Command> relay(ActorRef<Command> proxy) {
    return Behaviors.supervise(
            Behaviors.<Command>receiveMessage(command -> {
              if (command instanceof Crash crash) {
                throw new IllegalStateException(crash.why());
              }
              proxy.tell(command);
              return Behaviors.same();
            }))
        .onFailure(
            SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(50), Duration.ofMillis(100), 0.5));
  }

  private static Behavior<String> client(String name, List<String> outcomes) {
    return Behaviors.setup(context -> {
      ActorSystem<Void> system = context.getSystem();
      ActorRef<Command> proxy =
          RaftSingleton.get(system).init(RaftSingletonActor.of(counter(0), "counter"));
      for (int i = 0; i < 6; i++) {
        ActorRef<Command> relay = context.spawn(relay(proxy), "relay" + i);
        system.receptionist().tell(Receptionist.register(RELAYS, relay));
      }
      ActorRef<Command> router = context.spawn(Routers.group(RELAYS).withRandomRouting(), "router");
      Lease lease = LeaseProvider.get(system).getLease("report", "pekko-raft.lease", name);
      return Behaviors.withTimers(timers -> {
        timers.startTimerWithFixedDelay(TICK, Duration.ofMillis(500));
        return Behaviors.receiveMessage(message -> {
          if (message.equals(TICK)) {
            askInEveryWay(context, proxy, router, lease);
          } else {
            outcomes.add(name + " " + message);
          }
          return Behaviors.same();
        });
      });
    });
  }

  private static void askInEveryWay(
      ActorContext<String> context,
      ActorRef<Command> proxy,
      ActorRef<Command> router,
      Lease lease) {
    ActorSystem<Void> system = context.getSystem();
    context.ask(Integer.class, proxy, TIMEOUT, Next::new, (n, e) -> outcome("ask", n, e));
    context.askWithStatus(
        Integer.class, proxy, TIMEOUT, NextEven::new, (n, e) -> outcome("status", n, e));
    router.tell(new Crash("on purpose"));
    CompletableFuture<Integer> one = next(system, proxy);
    List.<Map.Entry<String, CompletionStage<?>>>of(
            Map.entry("chain", one.thenApply(n -> n + 1).thenCompose(n -> next(system, proxy))),
            Map.entry("both", one.thenCombine(next(system, proxy), Integer::sum)),
            Map.entry(
                "all",
                CompletableFuture.allOf(one, next(system, proxy)).thenApply(v -> one.join())),
            Map.entry(
                "retry",
                Patterns.retry(
                    () -> next(system, proxy), 1, Duration.ofMillis(50), TIMEOUT, 0.5, system)),
            Map.entry(
                "stream",
                Source.range(1, 3)
                    .mapAsync(2, n -> next(system, proxy))
                    .runWith(Sink.last(), system)),
            Map.entry("routed", next(system, router)),
            Map.entry("short", next(system, proxy).orTimeout(100, TimeUnit.MILLISECONDS)),
            Map.entry("lease", lease.acquire().thenApply(held -> held)))
        .forEach(
            form -> context.pipeToSelf(form.getValue(), (n, e) -> outcome(form.getKey(), n, e)));
  }

  private static CompletableFuture<Integer> next(ActorSystem<?> system, ActorRef<Command> to) {
    return AskPattern.<Command, Integer>ask(to, Next::new, TIMEOUT, system.scheduler())
        .toCompletableFuture();
  }

  private static String outcome(String form, @Nullable Object value, @Nullable Throwable failure) {
    if (failure == null) {
      return form + " " + value;
    }
    Throwable cause = failure.getCause();
    return cause == null
        ? form + " " + failure.getClass().getSimpleName()
        : outcome(form, value, cause);
  }
}
