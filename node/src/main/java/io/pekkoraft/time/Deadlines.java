package io.pekkoraft.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Timeouts for futures. They use the actor system's scheduler, so a simulation controls them. When
 * the scheduler shuts down, all pending timeouts fire at once.
 */
public final class Deadlines {
  /**
   * The dispatcher that renews leases and expires requests on time, even while the thread that runs
   * the members or the application's threads are blocked.
   */
  public static final String DISPATCHER = "pekko-raft.dispatcher";

  /**
   * The longest single timer, well below the scheduler's limit. A longer delay uses several timers
   * in sequence.
   */
  private static final Duration LONGEST = Duration.ofDays(30);

  /** A task that also runs if the scheduler shuts down before the task is due. */
  private record RunOnClose(Runnable task) implements Scheduler.TaskRunOnClose {
    @Override
    public void run() {
      task.run();
    }
  }

  private Deadlines() {}

  /**
   * Returns a task that, once scheduled, also runs if the scheduler shuts down before it is due.
   */
  public static Runnable alsoAtShutdown(Runnable task) {
    return new RunOnClose(task);
  }

  /**
   * Completes {@code future} with a fallback value if it is still incomplete after the delay.
   *
   * @param otherwise supplies the fallback value; may be called on any thread
   * @return the future itself
   */
  public static <T> CompletableFuture<T> complete(
      ActorSystem<?> system, CompletableFuture<T> future, Duration after, Supplier<T> otherwise) {
    Duration delay =
        after.isNegative() ? Duration.ZERO : after.compareTo(LONGEST) < 0 ? after : LONGEST;
    Runnable end = () -> future.complete(otherwise.get());
    Runnable waitForRest =
        () -> {
          var unused = complete(system, future, after.minus(LONGEST), otherwise);
        };
    RunOnClose task = new RunOnClose(after.compareTo(LONGEST) > 0 ? waitForRest : end);
    Cancellable timer;
    try {
      timer = system.scheduler().scheduleOnce(delay, task, system.executionContext());
    } catch (IllegalStateException schedulerIsShutDown) {
      end.run();
      return future;
    }
    CompletableFuture<T> unused = future.whenComplete((value, failure) -> timer.cancel());
    return future;
  }

  /** Fails {@code future} with a {@link TimeoutException} if it is incomplete after the delay. */
  public static <T> CompletableFuture<T> fail(
      ActorSystem<?> system, CompletableFuture<T> future, Duration after) {
    return fail(system, future, after, null);
  }

  /** Fails {@code future} after the delay with a {@link TimeoutException} that has this message. */
  public static <T> CompletableFuture<T> fail(
      ActorSystem<?> system,
      CompletableFuture<T> future,
      Duration after,
      @Nullable String message) {
    CompletableFuture<Boolean> over =
        complete(system, new CompletableFuture<>(), after, () -> true);
    CompletableFuture<Void> unused =
        over.thenRun(() -> future.completeExceptionally(new TimeoutException(message)));
    CompletableFuture<T> unusedToo = future.whenComplete((value, failure) -> over.cancel(false));
    return future;
  }
}
