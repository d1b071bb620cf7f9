package io.pekkoraft.failover.torture;

import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;

/**
 * A time that a process was stopped by SIGSTOP. All times as {@link System#nanoTime}.
 *
 * @param node its id
 * @param stopped it did nothing any more when this was read
 * @param resumed it was not told to go on before this
 */
public record Freeze(String node, long stopped, long resumed) {

  /** True if the handler was under way all the time that its process was stopped. */
  boolean inside(Handled handler) {
    return handler.node().equals(node) && handler.start() <= stopped && handler.end() >= resumed;
  }

  /** True if the handler began on the node after its process went on. */
  boolean isBefore(Handled handler) {
    return handler.node().equals(node) && handler.start() >= resumed;
  }

  /** Stops a process; waits until it goes on. */
  public static Freeze of(String node, long pid, Duration time) {
    Frozen process = Frozen.of(pid);
    try (process) {
      long stopped = System.nanoTime();
      Waiting.letPass(time);
      return new Freeze(node, stopped, System.nanoTime());
    }
  }
}
