package io.pekkoraft.testkit.scenario;

import java.util.random.RandomGenerator;

/**
 * A fake random generator that yields a fixed list of election timeouts, and then repeats the last
 * one.
 */
final class ScriptedTimeouts implements RandomGenerator {
  private final long baseNanos;
  private final long[] timeoutNanos;
  private int next;

  /**
   * @param baseNanos the minimum election timeout
   * @param timeoutNanos one or more timeouts, each at least {@code baseNanos} and less than twice
   *     that
   */
  ScriptedTimeouts(long baseNanos, long... timeoutNanos) {
    this.baseNanos = baseNanos;
    this.timeoutNanos = timeoutNanos.clone();
  }

  /**
   * Returns the amount by which the next timeout exceeds the minimum, because the member adds this
   * "random" number to the minimum.
   */
  @Override
  public long nextLong(long bound) {
    long timeout = timeoutNanos[Math.min(next++, timeoutNanos.length - 1)];
    return timeout - baseNanos;
  }

  @Override
  public long nextLong() {
    throw new UnsupportedOperationException("this generator supplies only election timeouts");
  }
}
