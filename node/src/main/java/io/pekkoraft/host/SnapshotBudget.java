package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How fast the snapshots of this process move, of all its groups together: {@code
 * pekko-raft.snapshot-bytes-per-second} and {@code snapshot-bytes-per-second-under-load}. Safe to
 * use from any thread.
 */
final class SnapshotBudget {
  private static final String LIMIT = "pekko-raft.snapshot-bytes-per-second";
  private static final String UNDER_LOAD = LIMIT + "-under-load";

  /** So long a request counts as load. */
  private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Under load a snapshot may be so far ahead: a small one by itself does not wait. */
  static final long AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Bytes that wait are not told of a hurry: so none wait for long. */
  private static final long LEAST_UNDER_LOAD = 1 << 20;

  /** Bytes that follow each other at some speed. */
  private static final class Rate {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private long freeNanos;

    Rate(long bytesPerSecond, long nowNanos) {
      this.bytesPerSecond = bytesPerSecond;
      this.freeNanos = nowNanos;
    }

    /** For how long these bytes wait for those that were taken earlier. */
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
   * @param bytesPerSecond 0: no limit
   * @param bytesPerSecondUnderLoad 0: no other limit than that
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

  /** A state machine is given commands or reads. */
  void load(long nowNanos) {
    loadedUntilNanos = nowNanos + LOAD_NANOS;
  }

  /** A snapshot cannot wait. Then none does: it may be queued behind the others. */
  synchronized void hurry(long untilNanos) {
    if (untilNanos - hurriedUntilNanos > 0) {
      hurriedUntilNanos = untilNanos;
    }
  }

  /** The writer of a member needs a thread to end, which others may hold: they hurry until then. */
  void memberStops() {
    stopping.incrementAndGet();
  }

  /** Once for each {@link #memberStops}, in any order. */
  void writerEnded() {
    stopping.decrementAndGet();
  }

  /** Whether snapshots wait for the sake of requests now. */
  boolean givesWay(long nowNanos) {
    boolean hurries = hurriedUntilNanos - nowNanos > 0 || stopping.get() > 0;
    return loadedUntilNanos - nowNanos > 0 && !hurries;
  }

  /** Takes bytes that are to be written, and says for how long they wait. */
  long toWrite(int bytes, long nowNanos) {
    return givesWay(nowNanos) ? Math.max(0, underLoad.take(bytes, nowNanos) - AHEAD_NANOS) : 0;
  }

  /** Takes bytes that are to be sent, and says for how long they wait. */
  long toSend(int bytes, long nowNanos) {
    return Math.max(limit.take(bytes, nowNanos), toWrite(bytes, nowNanos));
  }
}
