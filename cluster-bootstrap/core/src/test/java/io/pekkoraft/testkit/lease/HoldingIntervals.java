package io.pekkoraft.testkit.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/**
 * Records the intervals in which owners certainly held a lease, to detect overlaps. An interval
 * lasts from the end of the first {@code checkLease} call that returns true to the start of the
 * last such call. A delayed thread can only shorten an interval, so there are no false alarms.
 */
final class HoldingIntervals {
  private final List<Interval> all = new ArrayList<>();

  private record Interval(String owner, long fromNanos, long toNanos) {
    private static Interval later(Interval one, Interval other) {
      return one.toNanos >= other.toNanos ? one : other;
    }
  }

  /** Tracks the interval of one successful acquisition. Only one thread may use an instance. */
  final class Observed {
    private final String owner;
    private long from;
    private long to;
    private boolean seen;

    private Observed(String owner) {
      this.owner = owner;
    }

    /** Returns whether the lease is held. Do not call this again after it has returned false. */
    boolean check(Lease lease) {
      long begin = System.nanoTime();
      boolean held = lease.checkLease();
      long end = System.nanoTime();
      if (held) {
        from = seen ? from : end;
        to = begin;
        seen = true;
      }
      return held;
    }

    /**
     * Records the interval. Call this before releasing the lease, or after {@link #check} has
     * returned false.
     */
    void end() {
      if (seen && to > from) {
        add(new Interval(owner, from, to));
      }
    }
  }

  Observed observe(String owner) {
    return new Observed(owner);
  }

  private synchronized void add(Interval interval) {
    all.add(interval);
  }

  synchronized long count(String owner) {
    return all.stream().filter(interval -> interval.owner.equals(owner)).count();
  }

  /** Returns a description of the first overlap between two owners, if there is one. */
  synchronized Optional<String> overlap() {
    all.sort(Comparator.comparingLong(Interval::fromNanos));
    for (int i = 1; i < all.size(); i++) {
      Interval latest = all.subList(0, i).stream().reduce(Interval::later).orElseThrow();
      Interval next = all.get(i);
      if (next.fromNanos < latest.toNanos && !next.owner.equals(latest.owner)) {
        long micros = (Math.min(latest.toNanos, next.toNanos) - next.fromNanos) / 1000;
        return Optional.of(
            latest.owner
                + " and "
                + next.owner
                + " held it at the same time for "
                + micros
                + " us");
      }
    }
    return Optional.empty();
  }
}
