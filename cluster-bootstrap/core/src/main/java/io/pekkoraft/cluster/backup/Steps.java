package io.pekkoraft.cluster.backup;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.time.Deadlines;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Helpers for chaining the asynchronous steps of a backup. */
final class Steps {
  private Steps() {}

  interface Blocking<T> {
    T run() throws IOException;
  }

  static <T> CompletionStage<T> blocking(Executor mayBlock, Blocking<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.run();
          } catch (IOException failed) {
            throw new CompletionException(failed);
          }
        },
        mayBlock);
  }

  /** Repeats a step until it returns false. */
  static CompletionStage<Done> repeat(Executor executor, Supplier<CompletionStage<Boolean>> step) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    repeat(executor, step, done);
    return done;
  }

  private static void repeat(
      Executor executor, Supplier<CompletionStage<Boolean>> step, CompletableFuture<Done> done) {
    var unused =
        CompletableFuture.completedFuture(step)
            .thenComposeAsync(Supplier::get, executor)
            .whenComplete((again, failure) -> {
              if (failure != null) {
                done.completeExceptionally(failure);
              } else if (again) {
                repeat(executor, step, done);
              } else {
                done.complete(Done.done());
              }
            });
  }

  /**
   * Runs a step for all items concurrently. The stage waits for all, and fails if any step fails.
   */
  static <T> CompletionStage<Done> forAll(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    return CompletableFuture.allOf(
            items.stream()
                .map(step)
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.done());
  }

  static CompletionStage<Done> pause(ActorSystem<?> system, Duration time) {
    return Deadlines.complete(system, new CompletableFuture<>(), time, Done::done);
  }

  static <T> CompletionStage<T> failed(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }

  /**
   * Describes a failure. For a file error, the text includes the exception's type, because the
   * exception's message may be only a path.
   */
  static String text(Throwable failure) {
    Throwable cause = Completions.cause(failure);
    String message = cause.getMessage();
    return message == null || message.isEmpty() || cause instanceof FileSystemException
        ? cause.toString()
        : message;
  }
}
