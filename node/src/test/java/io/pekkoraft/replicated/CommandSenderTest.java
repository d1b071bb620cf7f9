package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.message.RequestTracer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a busy sender whose callbacks run at once, as they do with direct completion. */
final class CommandSenderTest implements ClientScheduler {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private Supplier<CompletionStage<Outcome>> group =
      answering(new Outcome.Committed(1, new byte[1]));
  private boolean isSessionClosed;

  private final RaftSession session =
      fake(
          RaftSession.class,
          (_, method, _) -> {
            isSessionClosed |= method.getName().equals("close");
            return group.get();
          });

  private final CommandSender sender =
      new CommandSender(
          new PatientClient(fake(RaftClient.class, (_, _, _) -> session), this, 1000),
          this,
          RequestTracer.NONE);

  private static <T> T fake(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private static Supplier<CompletionStage<Outcome>> answering(Outcome outcome) {
    return () -> CompletableFuture.completedFuture(outcome);
  }

  private CompletableFuture<Outcome> send() {
    return sender.send(String.class, new byte[1], Duration.ofSeconds(5)).toCompletableFuture();
  }

  @BeforeEach
  void getOneReplyAndLeaveEightPending() {
    assertThat(send()).isDone();
    group = CompletableFuture::new;
    for (int i = 0; i < 8; i++) {
      assertThat(send()).isNotDone();
    }
  }

  @Test
  void no_callback_runs_under_the_senders_lock() {
    CompletableFuture<Boolean> isLocked = send().thenApply(_ -> Thread.holdsLock(sender));
    group = answering(new Outcome.MemberFailed("the member has stopped"));

    tasks.remove().run();

    assertThat(isLocked).isCompletedWithValue(false);
  }

  @Test
  void gathered_commands_fail_if_the_client_throws() {
    List<CompletableFuture<Outcome>> sent = List.of(send(), send());
    group =
        () -> {
          throw new IllegalStateException("a client of the application");
        };

    tasks.remove().run();

    assertThat(sent).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void closing_leaves_gathered_commands_to_their_task_and_ends_the_session_after_them() {
    CompletableFuture<Outcome> gathered = send();
    group = answering(new Outcome.Committed(2, new byte[1]));

    sender.close();
    assertThat(gathered).isNotDone();
    assertThat(isSessionClosed).isFalse();
    tasks.remove().run();

    assertThat(gathered).isCompletedWithValueMatching(Outcome::isAnswered);
    assertThat(isSessionClosed).isTrue();
  }

  @Override
  public long monotonicNanos() {
    return 0;
  }

  @Override
  public boolean schedule(Duration delay, Runnable task) {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value) {}

  @Override
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    return stage;
  }
}
