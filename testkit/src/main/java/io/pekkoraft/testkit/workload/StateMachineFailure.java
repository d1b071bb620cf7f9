package io.pekkoraft.testkit.workload;

import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports that an application's state machine threw or broke its contract. The message names the
 * method and the command, and the cause is the application's exception.
 */
public final class StateMachineFailure extends RuntimeException {
  /** The name under which this failure is reported as an invariant violation. */
  public static final String RULE = "a state machine throws nothing";

  private static final long serialVersionUID = 1L;

  /** One call of a method of a state machine. */
  public interface Call<T> {
    @Nullable T run() throws IOException;
  }

  StateMachineFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Calls a method of a state machine. An {@code IOException} also counts as the application's
   * failure, because the test kit's streams never fail.
   *
   * @param where describes the current command, and is called only on failure
   * @throws StateMachineFailure if the method throws anything, or returns null
   */
  public static <T> T watch(String method, Supplier<String> where, Call<T> call) {
    T result;
    try {
      result = call.run();
    } catch (Exception | Error e) {
      throw new StateMachineFailure(method + " threw " + where.get() + ": " + e, e);
    }
    if (result == null) {
      throw new StateMachineFailure(
          method + " returned null, not even an empty array, " + where.get(), null);
    }
    return result;
  }

  /** Returns the application's exception, or this failure if there is none. */
  public Throwable origin() {
    Throwable cause = getCause();
    return cause == null ? this : cause;
  }
}
