package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** A file cannot be written, because its disk is full. */
@InternalApi
public abstract class NoSpaceException extends IOException {
  private static final long serialVersionUID = 1;

  /** Bounds the search, because a chain of causes can be cyclic. */
  private static final int MAX_CAUSES = 20;

  protected NoSpaceException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns whether a full disk caused the failure. The JDK's exception is recognized by its
   * message.
   */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    Throwable at = failure;
    for (int depth = 0; at != null && depth < MAX_CAUSES; depth++, at = at.getCause()) {
      if (at instanceof NoSpaceException
          || (at instanceof IOException
              && String.valueOf(at.getMessage()).contains("No space left on device"))) {
        return true;
      }
    }
    return false;
  }
}
