package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** A file cannot be written, because its disk is full. */
@InternalApi
public abstract class NoSpaceException extends IOException {
  private static final long serialVersionUID = 1;

  /** An exception can be among its own causes. */
  private static final int MOST_CAUSES = 20;

  protected NoSpaceException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Also recognizes the exception of the JDK, which has no type of its own. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    Throwable at = failure;
    for (int depth = 0; at != null && depth < MOST_CAUSES; depth++, at = at.getCause()) {
      if (at instanceof NoSpaceException
          || (at instanceof IOException
              && String.valueOf(at.getMessage()).contains("No space left on device"))) {
        return true;
      }
    }
    return false;
  }
}
