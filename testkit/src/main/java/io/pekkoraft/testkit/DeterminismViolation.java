package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a state machine gave different results or states for the same commands. It is also
 * thrown when the state machine threw, and then has that exception as its cause.
 */
@StableApi
public final class DeterminismViolation extends AssertionError {
  private static final long serialVersionUID = 1L;
  private final long index;

  DeterminismViolation(long index, String report, @Nullable Throwable cause) {
    super(report, cause);
    this.index = index;
  }

  /** Returns the position of the command at which the problem first showed, counted from 1. */
  public long index() {
    return index;
  }
}
