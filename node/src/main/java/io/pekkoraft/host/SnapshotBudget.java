package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the total snapshot bandwidth of all groups in this process, according to {@code
 * pekko-raft.snapshot-bytes-per-second} and {@code snapshot-bytes-per-second-under-load}.
 * Thread-safe.
 */
final class SnapshotBudget {
  private static final String LIMIT = "pekko-raft.snapshot-bytes-per-second";
  private static final String UNDER_LOAD = LIMIT + "-under-load";

  /** The process counts as under load for this long after a request. */
  private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How far writing may run ahead of the under-load limit. This allows a burst, so that a single
   * small snapshot is not delayed.
   */
  static final long AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * The lowest allowed value of {@code snapshot-bytes-per-second-under-load}. A lower rate would
   * cause long waits, which {@link #hurry} cannot interrupt.
   */
  private static final long LEAST_UNDER_LOAD = 1 << 20;

  /** A rate limiter for bytes. */
  private static final class Rate {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private long freeNanos;

    Rate(long bytesPerSecond, long nowNanos) {
      this.bytesPerSecond = bytesPerSecond;
      this.freeNanos = nowNanos;
    }

    /**
     * Reserves bandwidth, and returns how many nanoseconds the caller must wait for earlier
     * reservations.
     */
    synchronized long take(int bytes, long nowNanos) {
      if (bytesPerSecond == 0) {
        return 0;
      }
      long waitNanos = Math.max(0, freeNanos - nowNanos);
      freeNanos = nowNanos + waitNanos + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
      return waitNanos;
    }
  }

  private final Rate limit;
  private final Rate underLoad;
  private final AtomicInteger stopping = new AtomicInteger();
  private volatile long loadedUntilNanos;
  private volatile long hurriedUntilNanos;

  /**
   * @param bytesPerSecond the limit for sending; 0 for none
   * @param bytesPerSecondUnderLoad the limit for writing and sending that also applies while the
   *     process is under load; 0 for none
   */
  SnapshotBudget(long bytesPerSecond, long bytesPerSecondUnderLoad, long nowNanos) {
    this.limit = new Rate(bytesPerSecond, nowNanos);
    this.underLoad = new Rate(bytesPerSecondUnderLoad, nowNanos);
    this.loadedUntilNanos = nowNanos;
    this.hurriedUntilNanos = nowNanos;
  }

  /**
   * @throws ConfigException naming the key that is out of range
   */
  static SnapshotBudget from(Config config, long nowNanos) {
    return new SnapshotBudget(
        rate(config, LIMIT, 1), rate(config, UNDER_LOAD, LEAST_UNDER_LOAD), nowNanos);
  }

  private static long rate(Config config, String key, long least) {
    Long bytes = OptionalSetting.or(Config::getBytes, config, key);
    if (bytes == null) {
      return 0;
    }
    if (bytes < least) {
      throw new ConfigException.BadValue(
          config.getValue(key).origin(),
          key,
          "give " + least + " bytes or more, such as 32 MiB, or off");
    }
    return bytes;
  }

  /** Records that a state machine has received commands or reads. */
  void load(long nowNanos) {
    loadedUntilNanos = nowNanos + LOAD_NANOS;
  }

  /**
   * Suspends the under-load limit for the sake of an urgent snapshot. This applies to all
   * snapshots, because the urgent one may be queued behind others.
   */
  synchronized void hurry(long untilNanos) {
    if (untilNanos - hurriedUntilNanos > 0) {
      hurriedUntilNanos = untilNanos;
    }
  }

  /**
   * Suspends the under-load limit while a member stops. That member's snapshot writer needs a
   * thread in order to stop, and the throttled writers of other members may occupy all threads.
   */
  void memberStops() {
    stopping.incrementAndGet();
  }

  /**
   * Ends the suspension that {@link #memberStops} began. The two calls must be paired, but may come
   * in either order.
   */
  void writerEnded() {
    stopping.decrementAndGet();
  }

  /** Returns whether the under-load limit currently applies. */
  boolean isThrottling(long nowNanos) {
    boolean hurries = hurriedUntilNanos - nowNanos > 0 || stopping.get() > 0;
    return loadedUntilNanos - nowNanos > 0 && !hurries;
  }

  /** Reserves bandwidth for writing, and returns the delay in nanoseconds. */
  long toWrite(int bytes, long nowNanos) {
    return isThrottling(nowNanos) ? Math.max(0, underLoad.take(bytes, nowNanos) - AHEAD_NANOS) : 0;
  }

  /** Reserves bandwidth for sending, and returns the delay in nanoseconds. */
  long toSend(int bytes, long nowNanos) {
    return Math.max(limit.take(bytes, nowNanos), toWrite(bytes, nowNanos));
  }
}
