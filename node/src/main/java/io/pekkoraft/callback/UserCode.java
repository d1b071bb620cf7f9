package io.pekkoraft.callback;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the application's code: state machines, codecs, listeners and the like.
 *
 * <p>Catching {@code RuntimeException} is not enough there. Scala, Kotlin and Pekko's serializers
 * throw checked exceptions without declaring them, and errors such as {@code AssertionError},
 * {@code StackOverflowError} or {@code NoClassDefFoundError} concern only the call that threw them.
 * Everything that is not {@linkplain #isFatal fatal} is therefore handed to the caller's handler.
 */
public final class UserCode {

  private UserCode() {}

  /** Returns whether the error is fatal to the whole process, like an {@code OutOfMemoryError}. */
  public static boolean isFatal(Throwable thrown) {
    return thrown instanceof VirtualMachineError && !(thrown instanceof StackOverflowError);
  }

  /**
   * Runs code that has no result.
   *
   * @param onFailure is given what the code threw, and must log or report it
   * @return whether the code returned normally
   */
  public static boolean run(Runnable code, Consumer<Throwable> onFailure) {
    try {
      code.run();
      return true;
    } catch (Throwable thrown) {
      rethrowIfFatal(thrown);
      onFailure.accept(thrown);
      return false;
    }
  }

  /**
   * Like {@link #run}, but passes fatal errors to the handler too. Use it inside a completion
   * stage, which would swallow a rethrown error. Long-running work, such as a watch or a task that
   * runs on the leader, would then stop unnoticed.
   */
  public static boolean runInStage(Runnable code, Consumer<Throwable> onFailure) {
    try {
      code.run();
      return true;
    } catch (Throwable thrown) {
      onFailure.accept(thrown);
      return false;
    }
  }

  /**
   * Runs code that must have a result. A null result counts as a {@code NullPointerException}.
   *
   * @param onFailure receives the exception, and returns a substitute result or throws
   */
  public static <T> T call(
      Supplier<? extends @Nullable T> code, Function<Throwable, ? extends T> onFailure) {
    try {
      return Objects.requireNonNull(code.get(), "the application's code returned null");
    } catch (Throwable thrown) {
      rethrowIfFatal(thrown);
      return onFailure.apply(thrown);
    }
  }

  /** Call this first in every {@code catch (Throwable thrown)} around application code. */
  public static void rethrowIfFatal(Throwable thrown) {
    if (isFatal(thrown)) {
      throw (VirtualMachineError) thrown;
    }
  }
}
