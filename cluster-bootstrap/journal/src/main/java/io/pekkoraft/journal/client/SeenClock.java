package io.pekkoraft.journal.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest time that a process has seen in any partition of the journal. With several partitions,
 * each command first moves its partition's clock there. So a write has a higher stamp than all that
 * its process has written or read before, whatever the nodes' clocks say. Thread-safe.
 */
final class SeenClock {
  private static final Logger LOG = LoggerFactory.getLogger(SeenClock.class);

  /** Longer than the stamps lag after an outage. */
  private static final long WARN_AFTER_MICROS = TimeUnit.SECONDS.toMicros(20);

  private static final long WARN_EVERY_MICROS = TimeUnit.MINUTES.toMicros(10);

  private final boolean spansPartitions;
  private final AtomicLong micros = new AtomicLong();

  /** When to warn if this node's time is still ahead, or 0 if it is not ahead. */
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
   * A partition has answered a command with its clock.
   *
   * @param clock 0 from version 1 of the state machine
   * @param proposed the time of day in that command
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
          "The journal does not take over this node's time of day, which is {} s beyond the limit"
              + " that the clocks of most voters set. Check the clocks of all nodes.",
          TimeUnit.MICROSECONDS.toSeconds(proposed - clock));
    }
  }
}
