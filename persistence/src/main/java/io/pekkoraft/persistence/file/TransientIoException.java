package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The operating system has refused an operation, for example for lack of space, quota or file
 * descriptors. Stored data is not affected, so the operation is repeated until it succeeds.
 */
@InternalApi
public final class TransientIoException extends IOException {
  private static final long serialVersionUID = 1;

  /** The pause between two attempts. */
  public static final Duration PAUSE = Duration.ofSeconds(1);

  /**
   * The maximum number of causes that {@link #isCauseOf} examines, because a chain of causes can be
   * cyclic.
   */
  private static final int MAX_CAUSES = 20;

  public TransientIoException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns whether this exception, or the JDK's equivalent, has caused the failure. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    Throwable at = failure;
    for (int depth = 0; at != null && depth < MAX_CAUSES; depth++, at = at.getCause()) {
      if (at instanceof TransientIoException || isRefusedSystemCall(at) || quotesFullDisk(at)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the operating system has refused a write or a file system operation. This
   * method looks at the stack trace to see which call has failed, because the JDK hides the error
   * number and localizes the message. A failed read or flush does not count, because data may be
   * lost. Apart from that, only a plain {@link IOException} or {@link FileSystemException} counts.
   * Their subclasses do not, because they report a permanent problem, such as a missing file or
   * malformed JSON.
   */
  private static boolean isRefusedSystemCall(Throwable failure) {
    StackTraceElement[] stack = failure.getStackTrace();
    if (stack.length == 0) {
      return false;
    }
    if (failure.getClass() == FileSystemException.class) {
      return stack[0].getClassName().startsWith("sun.nio.fs.");
    }
    return failure.getClass() == IOException.class
        && stack[0].isNativeMethod()
        && stack[0].getMethodName().contains("write");
  }

  /**
   * Recognizes a full disk by the error message, because an application's state machine may report
   * only the message that it got from a native library.
   */
  private static boolean quotesFullDisk(Throwable failure) {
    return failure instanceof IOException
        && String.valueOf(failure.getMessage()).contains("No space left on device");
  }
}
