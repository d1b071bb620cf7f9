package io.pekkoraft.machine;

import io.pekkoraft.callback.UserCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Calls the application's code that writes or commits its state. */
final class StateCalls {
  /** One step of writing the state. */
  interface Step<T> {
    @Nullable T run() throws IOException;
  }

  private StateCalls() {}

  /**
   * @throws IOException if the step fails. Any other non-fatal exception is wrapped in an {@code
   *     IOException}, because a failed write leaves the state intact and need not stop the member
   */
  static <T> @Nullable T guarded(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      throw new IOException("the state machine cannot write its state: " + e, e);
    }
  }
}
