package io.pekkoraft.machine;

import java.io.IOException;

/**
 * A state machine's store cannot write, because its disk is full. The member goes back to its last
 * commit, and applies the log again until that succeeds.
 */
public final class DiskFullException extends IOException implements LocalFailure {
  private static final long serialVersionUID = 1;

  /** An exception can be among its own causes. */
  private static final int MOST_CAUSES = 20;

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Also recognizes the exception of the JDK, which has no type of its own. */
  public static boolean isCauseOf(Throwable failure) {
    Throwable at = failure;
    for (int depth = 0; at != null && depth < MOST_CAUSES; depth++, at = at.getCause()) {
      if (at instanceof DiskFullException
          || (at instanceof IOException
              && String.valueOf(at.getMessage()).contains("No space left on device"))) {
        return true;
      }
    }
    return false;
  }
}
