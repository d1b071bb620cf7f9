package io.pekkoraft.values;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import scala.util.Failure;
import scala.util.Success;
import scala.util.Try;

/**
 * Makes the result of a recursion over a value independent of the caller's stack. Otherwise one
 * process could write a deeply nested command at which the members overflow their stacks, also
 * after each restart.
 */
public final class LargeStack {
  /** The deepest nesting that a value may have. Serializers need about 2 KiB for each level. */
  static final int MAX_LEVELS = 5_000;

  private static final long STACK_BYTES = 64L << 20;

  private LargeStack() {}

  /**
   * Runs the code. If it overflows the stack, runs it once more on a thread with a large stack, and
   * waits for that thread.
   */
  public static <T> T call(Supplier<T> code) {
    try {
      return code.get();
    } catch (Throwable thrown) {
      // Serializers wrap the error, some of them once for each level.
      if (Stream.iterate(thrown, cause -> cause != null, Throwable::getCause)
          .limit(10L * MAX_LEVELS)
          .noneMatch(StackOverflowError.class::isInstance)) {
        throw thrown;
      }
    }
    CompletableFuture<Try<T>> result = new CompletableFuture<>();
    Runnable again =
        () -> {
          try {
            result.complete(new Success<>(code.get()));
          } catch (Throwable thrown) {
            result.complete(new Failure<>(thrown));
          }
        };
    new Thread(null, again, "pekko-raft-deep-value", STACK_BYTES, false).start();
    return result.join().get();
  }
}
