package io.pekkoraft.testkit.fullstack;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;

/** Tests where and when the callbacks of Pekko's Java stages run, in and outside a simulation. */
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class StagesTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private record Question(Duration delay, ActorRef<String> replyTo) {}

  private final List<ActorRef<Question>> actors = new ArrayList<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(
              system -> actors.add(system.systemActorOf(slow(), "slow", Props.empty())))
          .processes(2)
          .start();

  @AfterEach
  void close() {
    cluster.close();
  }

  private static Behavior<Question> slow() {
    return Behaviors.receive((context, question) -> {
      context.scheduleOnce(question.delay(), question.replyTo(), "answer");
      return Behaviors.same();
    });
  }

  private CompletableFuture<String> ask(ActorSystem<?> system, Duration delay) {
    return AskPattern.<Question, String>ask(
            actors.get(0), replyTo -> new Question(delay, replyTo), LIMIT, system.scheduler())
        .toCompletableFuture();
  }

  @Test
  void a_test_can_ask_and_derive_stages_outside_a_process() {
    List<Thread> threads = new ArrayList<>();
    CompletableFuture<String> first = ask(cluster.system("a"), SECOND);
    CompletionStage<String> second =
        first
            .exceptionally(Throwable::toString)
            .thenComposeAsync(answer -> ask(cluster.system("a"), SECOND))
            .whenCompleteAsync((answer, failure) -> threads.add(Thread.currentThread()));

    assertThat(cluster.await("two answers", LIMIT, second)).isEqualTo("answer");
    assertThat(cluster.now()).isEqualTo(Duration.ofSeconds(2));
    first.thenRun(() -> threads.add(Thread.currentThread())).join();
    assertThat(threads).containsExactly(Thread.currentThread(), Thread.currentThread());
  }

  @Test
  void a_callback_waits_while_its_process_is_paused_and_dies_with_it() {
    Promise<String> promise = Promise.apply();
    List<String> called = new ArrayList<>();
    for (String name : cluster.names()) {
      cluster.on(
          name,
          system -> FutureConverters.asJava(promise.future()).thenRun(() -> called.add(name)));
      cluster.pause(name);
    }
    promise.success("done");
    cluster.elapse(SECOND);
    assertThat(called).isEmpty();

    cluster.crash("a");
    cluster.calm();
    cluster.elapse(SECOND);
    assertThat(called).containsExactly("b");
  }

  @Test
  void the_timeouts_of_a_stage_take_virtual_time() {
    Duration late = Duration.ofSeconds(20);
    CompletionStage<String> answer =
        cluster.on(
            "a",
            system ->
                ask(system, late)
                    .orTimeout(Long.MAX_VALUE, SECONDS)
                    .orTimeout(3, SECONDS)
                    .exceptionallyCompose(
                        failure -> ask(system, late).completeOnTimeout("none", 4, SECONDS)));
    assertThat(cluster.await("the default", LIMIT, answer)).isEqualTo("none");
    assertThat(cluster.now()).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void a_process_that_blocks_on_a_stage_lets_virtual_time_pass() {
    String answer = cluster.on("a", system -> ask(system, SECOND).thenApply(String::trim).join());
    assertThat(answer).isEqualTo("answer");
    cluster
        .machine("a")
        .run(() ->
            assertThatThrownBy(() -> ask(cluster.system("a"), LIMIT).get(2, SECONDS))
                .isInstanceOf(TimeoutException.class));
    assertThat(cluster.now()).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void a_test_that_would_block_for_ever_is_told_to_await_the_stage() {
    CompletableFuture<String> answer = cluster.on("a", system -> ask(system, SECOND));
    assertThatThrownBy(answer::join).hasMessageContaining("cluster.await");

    cluster.await("the answer", LIMIT, answer);
    assertThat(cluster.on("a", system -> answer.thenApply(String::length)).join()).isEqualTo(6);
  }

  @Test
  void a_message_from_the_common_pool_fails_a_test_that_ends_at_once() {
    assertEscapes(system -> {
      ActorRef<String> remote =
          ActorRefResolver.get(system).resolveActorRef(cluster.machine("b").address() + "/x");
      ForkJoinPool.commonPool().execute(() -> remote.tell("from the pool"));
    });
  }

  @Test
  void a_timer_from_a_new_thread_fails_a_test_that_ends_at_once() {
    assertEscapes(system ->
        new Thread(
                () -> system.scheduler().scheduleOnce(LIMIT, () -> {}, system.executionContext()))
            .start());
  }

  @Test
  void a_message_from_a_real_thread_to_an_actor_that_is_about_to_run_fails_the_test() {
    Question question = new Question(SECOND, cluster.system("a").ignoreRef());
    cluster.elapse(SECOND);
    actors.get(0).tell(question);
    assertEscapes(system -> onNewThread(() -> actors.get(0).tell(question)));
  }

  @Test
  void the_kit_fails_as_soon_as_the_application_creates_a_thread() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> new Thread(() -> {}).start()).processes(1);
    try (ApplicationCluster lenient = kit.lenient().start();
        ApplicationCluster strict = kit.start()) {
      lenient.elapse(SECOND);
      assertThatThrownBy(() -> strict.elapse(SECOND)).hasMessageContaining("created a thread");
    }
  }

  @Test
  void a_hook_for_the_end_of_the_jvm_is_no_thread_but_one_that_a_shutdown_task_starts_is() {
    try (ApplicationCluster strict = ApplicationTestKit.of(system -> {}).processes(1).start()) {
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(strict.system("a"));
      strict.machine("a").run(() -> shutdown.addCancellableJvmShutdownHook(() -> {}).cancel());
      strict.elapse(SECOND);

      List<IllegalStateException> errors = strict.expectError(IllegalStateException.class);
      shutdown.addTask(
          CoordinatedShutdown.PhaseServiceStop(),
          "escape",
          () -> {
            new Thread(() -> {}).start();
            return CompletableFuture.completedFuture(Done.done());
          });
      strict.terminate("a");
      assertThat(errors).hasSize(1);
    }
  }

  @Test
  void awaiting_a_stage_that_a_real_thread_completes_fails_the_test() {
    CompletableFuture<String> stage = new CompletableFuture<>();
    cluster.world().schedule(1, () -> onNewThread(() -> stage.complete("real")));
    assertThatThrownBy(() -> cluster.await("a stage", LIMIT, stage))
        .hasMessageContaining("a thread outside the simulation");
  }

  private static void onNewThread(Runnable work) {
    CompletableFuture.runAsync(work, task -> new Thread(task).start()).join();
  }

  private void assertEscapes(Consumer<ActorSystem<?>> application) {
    cluster.expectError(IllegalStateException.class); // for the creation of the thread
    cluster.machine("a").run(() -> application.accept(cluster.system("a")));
    assertThatThrownBy(cluster::check)
        .hasMessageContaining("a thread outside the simulation")
        .hasStackTraceContaining("the call on the thread");
  }

  @Test
  void a_stage_of_other_code_uses_the_threads_and_the_clock_of_the_jdk()
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<String> done =
        FutureConverters.asJava(Future.successful("done")).toCompletableFuture();
    CompletableFuture<Thread> callback = new CompletableFuture<>();
    var unused = done.thenRun(() -> callback.complete(Thread.currentThread()));
    assertThat(callback.get(30, SECONDS)).isNotSameAs(Thread.currentThread());
    CompletableFuture<String> never =
        FutureConverters.asJava(Promise.<String>apply().future()).toCompletableFuture();
    assertThat(never.completeOnTimeout("real time", 0, SECONDS).join()).isEqualTo("real time");

    cluster.close();
    cluster.elapse(SECOND);
    assertThat(done.thenApply(String::trim)).isExactlyInstanceOf(CompletableFuture.class);
    assertThat(done.exceptionally(Throwable::toString))
        .isExactlyInstanceOf(CompletableFuture.class);
    assertThat(done.defaultExecutor()).isSameAs(callback.defaultExecutor());
  }
}
