package io.pekkoraft.failover.torture;

import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;

/**
 * An interval during which SIGSTOP suspended a process. Times are {@link System#nanoTime} values.
 *
 * @param node the node's id
 * @param stopped the time just after the process was suspended
 * @param resumed the time just before the process was resumed
 */
public record Freeze(String node, long stopped, long resumed) {

  /** Returns whether the process was frozen in the middle of the handler. */
  boolean inside(Handled handler) {
    return handler.node().equals(node) && handler.start() <= stopped && handler.end() >= resumed;
  }

  /** Returns whether the handler began on this node after the freeze. */
  boolean isBefore(Handled handler) {
    return handler.node().equals(node) && handler.start() >= resumed;
  }

  /** Suspends a process for the given time, and returns after resuming it. */
  public static Freeze of(String node, long pid, Duration time) {
    Frozen process = Frozen.of(pid);
    try (process) {
      long stopped = System.nanoTime();
      Waiting.letPass(time);
      return new Freeze(node, stopped, System.nanoTime());
    }
  }
}
