package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import org.apache.pekko.annotation.InternalApi;

/**
 * Thrown when something happened that must never happen, whatever the network, the disks and the
 * clocks do. It is an error and not an exception, so that a member's exception handling does not
 * swallow it.
 */
@StableApi
public final class InvariantViolation extends AssertionError {
  private static final long serialVersionUID = 1L;
  private final String invariant;

  /**
   * Creates a violation.
   *
   * @param invariant the short name of the invariant
   * @param report what happened, the command that replays the run, and the events that led to the
   *     violation
   */
  public InvariantViolation(String invariant, String report) {
    super(report);
    this.invariant = invariant;
  }

  /** Returns a copy with one more line in its report. */
  @InternalApi
  public InvariantViolation with(String line) {
    String report = String.valueOf(getMessage()).stripTrailing() + "\n  " + line + "\n";
    InvariantViolation longer = new InvariantViolation(invariant, report);
    if (getCause() != null) {
      longer.initCause(getCause());
    }
    longer.setStackTrace(getStackTrace());
    return longer;
  }

  /**
   * Returns the short name of the violated invariant, such as "I11 a vote that is granted is
   * durable".
   */
  public String invariant() {
    return invariant;
  }
}
