package io.pekkoraft.machine;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens when the table of timers or of effects is full. The call throws, so that the
 * state machine can refuse the command. If the state machine lets that exception escape, it has no
 * such plan, and the limits are lifted for good: the member rolls its state back, and applies the
 * entry again without them.
 *
 * <p>All members lift the limits at the same entry, because the exception escapes there on each of
 * them, and snapshots record the lifting. No earlier result changes, because earlier releases stop
 * at that entry. They cannot read such a snapshot either, so they never apply a later entry.
 */
final class TableLimits {
  private static final int MAX_CAUSES = 20;

  private boolean areLifted;
  private boolean mayBeLifted;
  private @Nullable IllegalStateException lastRefusal;

  /** Whether the limits no longer apply. This is part of the replicated state. */
  boolean areLifted() {
    return areLifted;
  }

  void lift() {
    areLifted = true;
  }

  /**
   * Called before each entry.
   *
   * @param hasEscaped whether a refusal escaped from this entry before the last rollback
   */
  void beginEntry(boolean hasEscaped) {
    mayBeLifted = hasEscaped;
  }

  /** Called when a table has no room. Returns only if the table may grow beyond its limit. */
  void reached(String reason) {
    areLifted |= mayBeLifted;
    if (!areLifted) {
      // No subclass, because a state machine may have put the class name into its results.
      lastRefusal = new IllegalStateException(reason);
      throw lastRefusal;
    }
  }

  /** Returns whether the failure of an entry is a refusal that has escaped, or wraps one. */
  boolean haveCaused(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause -> cause.equals(lastRefusal));
  }
}
