package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test is outside the library's packages, because the kit does not judge their callbacks. */
@Tag("slow")
class CarelessCallbacksTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, Long::sum);

  private final List<ReplicatedValueRef<Long, Long>> counters = new ArrayList<>();
  private final List<Object> results = new ArrayList<>();
  private final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> counters.add(PekkoRaft.get(system).start(COUNTER)));

  /** A message that lets the actor run the given code. */
  private interface Task extends Function<Client, CompletionStage<?>> {}

  private static final class Client extends AbstractBehavior<Task> {
    final Map<String, Integer> cache = new HashMap<>();
    final AtomicInteger safe = new AtomicInteger();
    final List<Object> probe;
    int open;

    Client(ActorContext<Task> context, List<Object> probe) {
      super(context);
      this.probe = probe;
    }

    @Override
    public Receive<Task> createReceive() {
      return newReceiveBuilder()
          .onAnyMessage(task -> {
            var unused = task.apply(this);
            return this;
          })
          .build();
    }

    CompletionStage<String> ask() {
      return askChild(getContext(), true);
    }
  }

  private static CompletionStage<String> askChild(ActorContext<?> context, boolean replies) {
    ActorRef<ActorRef<String>> child =
        context.spawnAnonymous(
            Behaviors.receiveMessage(replyTo -> {
              if (replies) {
                replyTo.tell("ok");
              }
              return Behaviors.stopped();
            }));
    return AskPattern.ask(child, replyTo -> replyTo, SECOND, context.getSystem().scheduler());
  }

  private <M> void run(Behavior<M> behavior, List<M> messages) {
    counters.clear();
    try (ApplicationCluster cluster = kit.start()) {
      CompletionStage<Long> first = cluster.on("a", _ -> counter().ask(1L));
      cluster.await("a command", Duration.ofSeconds(30), first);
      ActorRef<M> actor =
          cluster.on("a", system -> system.systemActorOf(behavior, "client", Props.empty()));
      messages.forEach(actor::tell);
    }
  }

  private void run(Task... tasks) {
    run(Behaviors.setup(context -> new Client(context, results)), List.of(tasks));
  }

  private ReplicatedValueRef<Long, Long> counter() {
    return counters.getFirst();
  }

  private static String fail(Object reply) {
    throw new ArithmeticException("after " + reply);
  }

  @Test
  void a_callback_that_changes_a_field_of_its_actor_fails_the_test() {
    assertThatThrownBy(() -> run(client -> client.ask().thenApply(_ -> client.open--)))
        .hasMessageContainingAll("/system/client", "the field Client.open", "pipeToSelf");
  }

  @Test
  void a_later_callback_of_a_replicated_state_must_not_change_a_collection_of_the_actor() {
    Task task =
        client ->
            counter()
                .ask(1L)
                .thenApply(String::valueOf)
                .thenAccept(count -> client.cache.put(count, 1));
    assertThatThrownBy(() -> run(task))
        .hasMessageContaining("the HashMap in the field Client.cache");
  }

  @Test
  void a_variable_of_a_supervised_actor_in_the_functional_style_is_watched_too() {
    Behavior<String> actor =
        Behaviors.setup(context -> {
          List<String> pending = new ArrayList<>();
          return Behaviors.receiveMessage(message -> {
            pending.add(message);
            var unused = askChild(context, true).whenComplete((_, _) -> pending.remove(message));
            return Behaviors.same();
          });
        });
    assertThatThrownBy(() ->
            run(Behaviors.supervise(actor).onFailure(SupervisorStrategy.restart()), List.of("one")))
        .hasMessageContaining("the ArrayList in a captured variable");
  }

  @Test
  void a_callback_that_throws_unseen_fails_the_test() {
    assertThatThrownBy(() ->
            run(client ->
                client.ask().thenAccept(reply -> client.getContext().getLog().info(reply))))
        .hasMessageContainingAll("no code looks at its stage", "UnsupportedOperationException");
    assertThatThrownBy(() ->
            run(_ ->
                counter().ask(1L).thenApply(CarelessCallbacksTest::fail).thenAccept(results::add)))
        .hasMessageContaining("ArithmeticException: after 2");
  }

  @Test
  void careful_callbacks_pass() {
    run(
        client -> client.ask().thenApply(_ -> client.safe.incrementAndGet()),
        client -> client.ask().thenAccept(client.probe::add),
        client -> {
          List<String> ofRequest = new ArrayList<>();
          return client.ask().thenApply(ofRequest::add);
        },
        client ->
            client
                .ask()
                .thenApply(CarelessCallbacksTest::fail)
                .thenApply(String::trim)
                .exceptionally(_ -> "seen")
                .thenAccept(results::add),
        client -> {
          CompletionStage<String> failing = client.ask().thenApply(CarelessCallbacksTest::fail);
          client
              .getContext()
              .pipeToSelf(
                  failing,
                  (_, _) ->
                      self -> {
                        self.open++;
                        results.add("piped");
                        return failing;
                      });
          return failing;
        },
        client ->
            CompletableFuture.allOf(
                    client.ask().toCompletableFuture().thenApply(CarelessCallbacksTest::fail))
                .handle((_, _) -> results.add("all")),
        client ->
            client
                .ask()
                .thenCompose(_ -> CompletableFuture.failedFuture(new ArithmeticException())),
        client ->
            askChild(client.getContext(), false)
                .thenApply(String::trim)
                .exceptionally(timeout -> {
                  results.add("thrown again");
                  throw new CompletionException(timeout);
                }));
    assertThat(results).containsExactlyInAnyOrder("ok", "seen", "piped", "all", "thrown again");
  }
}
