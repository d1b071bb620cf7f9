package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;

/**
 * A problem that only the operator can fix. The message says what is wrong and what to do, so the
 * exception has no stack trace.
 */
@StableApi
public final class OperatorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * The exit code for a wrong configuration, a port that is in use, or a data directory that
   * belongs to another node.
   */
  public static final int CONFIGURATION = 2;

  /**
   * The exit code for a node whose present state forbids it to take part in its groups, for example
   * because its disk was wiped or a group was formed a second time.
   */
  public static final int REFUSED = 3;

  /**
   * The exit code for a node whose storage or state machine failed while it ran. A restart verifies
   * everything again.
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

  /** Creates an exception for an invalid configuration. The message should name the setting. */
  public static OperatorException configuration(String message) {
    return new OperatorException(CONFIGURATION, message);
  }

  /** Creates an exception for a node whose present state forbids it to take part in its groups. */
  public static OperatorException refused(String message) {
    return new OperatorException(REFUSED, message);
  }

  /** Creates an exception for a node that failed while it ran. */
  public static OperatorException failed(String message) {
    return new OperatorException(FAILED, message);
  }

  /**
   * Creates an exception for a node whose state machine threw. The node has stopped applying
   * commands, but it still votes and replicates.
   */
  public static OperatorException stoppedApplying(String message) {
    return new OperatorException(FAILED, message, true);
  }

  /**
   * Returns true if the node still votes and replicates, in which case its process should keep
   * running.
   */
  public boolean takesPart() {
    return takesPart;
  }

  /** Returns {@link #CONFIGURATION}, {@link #REFUSED} or {@link #FAILED}. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns the message, which is never null. */
  @Override
  public String getMessage() {
    String message = super.getMessage();
    return message == null ? "" : message;
  }
}
