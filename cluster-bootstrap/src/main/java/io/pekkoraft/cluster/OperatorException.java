package io.pekkoraft.cluster;

import org.apache.pekko.annotation.ApiMayChange;

/**
 * Something that only the operator can put right. Its message is all that is shown: it says what is
 * wrong and what to do, so no stack trace is needed.
 */
@ApiMayChange
public final class OperatorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** A wrong configuration, a port in use, a data directory of another node. */
  public static final int CONFIGURATION = 2;

  /** The node must not take part as it is: a wiped disk, a second bootstrap. */
  public static final int REFUSED = 3;

  /**
   * The node ran and failed: its storage, its state machine. A restart verifies everything again.
   */
  public static final int FAILED = 4;

  /** The exit code of the process. */
  private final int exitCode;

  private final boolean takesPart;

  private OperatorException(int exitCode, String message) {
    this(exitCode, message, false);
  }

  private OperatorException(int exitCode, String message, boolean takesPart) {
    super(message, null, false, false);
    this.exitCode = exitCode;
    this.takesPart = takesPart;
  }

  /** What is configured cannot be; the message names the key. */
  public static OperatorException configuration(String message) {
    return new OperatorException(CONFIGURATION, message);
  }

  /** The node must not take part as it is. */
  public static OperatorException refused(String message) {
    return new OperatorException(REFUSED, message);
  }

  /** The node failed while it ran. */
  public static OperatorException failed(String message) {
    return new OperatorException(FAILED, message);
  }

  /** The state machine threw: the node applies no more commands, and takes part as before. */
  public static OperatorException stoppedApplying(String message) {
    return new OperatorException(FAILED, message, true);
  }

  /** True if the node goes on voting and replicating, so that its process should go on too. */
  public boolean takesPart() {
    return takesPart;
  }

  public int exitCode() {
    return exitCode;
  }

  /** The message; never null. */
  @Override
  public String getMessage() {
    String message = super.getMessage();
    return message == null ? "" : message;
  }
}
