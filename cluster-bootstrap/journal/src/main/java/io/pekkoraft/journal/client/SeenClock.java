package io.pekkoraft.journal.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest clock value that this process has seen in any partition of the journal. Each partition
 * has a clock, which determines the order of its events in queries. With several partitions, each
 * command first advances its partition's clock to this value. So in queries, a write is ordered
 * after everything that its process has written or read before, regardless of clock skew.
 * Thread-safe.
 */
final class SeenClock {
  private static final Logger LOG = LoggerFactory.getLogger(SeenClock.class);

  /**
   * How long this node's time must stay ahead of the journal's clock before a warning is logged. A
   * brief difference is normal after an outage.
   */
  private static final long WARN_AFTER_MICROS = TimeUnit.SECONDS.toMicros(20);

  private static final long WARN_EVERY_MICROS = TimeUnit.MINUTES.toMicros(10);

  private final boolean spansPartitions;
  private final AtomicLong micros = new AtomicLong();

  /**
   * The time at which a warning is due if this node's time is then still ahead of the journal's
   * clock. It is 0 while this node's time is not ahead.
   */
  private final AtomicLong warnAt = new AtomicLong();

  SeenClock(int partitions) {
    this.spansPartitions = partitions > 1;
  }

  boolean spansPartitions() {
    return spansPartitions;
  }

  long micros() {
    return micros.get();
  }

  void saw(long clock) {
    if (clock > micros.get()) {
      micros.accumulateAndGet(clock, Math::max);
    }
  }

  /**
   * Records the clock value in a partition's answer, and warns if this node's time stays ahead of
   * it.
   *
   * @param clock the partition's clock, or 0 if the partition runs state machine version 1, which
   *     does not report its clock
   * @param proposed the time of day that this node sent in the command
   */
  void answered(long clock, long proposed) {
    saw(clock);
    if (clock == 0) {
      return;
    }
    long due = warnAt.get();
    if (proposed <= clock) {
      warnAt.set(0);
    } else if (due == 0) {
      warnAt.set(proposed + WARN_AFTER_MICROS);
    } else if (proposed >= due && warnAt.compareAndSet(due, proposed + WARN_EVERY_MICROS)) {
      LOG.warn(
          "The journal does not adopt this node's time of day, which is {} s beyond the limit"
              + " derived from the voters' clocks. Check the clocks of all nodes.",
          TimeUnit.MICROSECONDS.toSeconds(proposed - clock));
    }
  }
}
