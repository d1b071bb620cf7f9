package io.pekkoraft.server.http;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which connections are served when there are more than the limit. A connection beyond the
 * limit may send a request, which then takes the place of the connection that has been idle for the
 * longest time. A connection is busy from the complete head of a request until the end of its
 * answer, so a client that sends its headers slowly is idle too. Safe to use from any thread.
 */
final class ConnectionSlots {
  /** So many connections beyond the limit are kept open, to read their first request. */
  static final int BEYOND = 128;

  /** A client that uses its connection more often than this keeps it. */
  static final Duration IDLE = Duration.ofSeconds(1);

  /** Requests that wait for other clients. They must leave room for those clients. */
  enum LongRequest {
    WATCH(4),
    LOCK_WAIT(8);

    /** Such a request must leave this part of the table free of long requests: 4 is a quarter. */
    private final int freePart;

    LongRequest(int freePart) {
      this.freePart = freePart;
    }
  }

  private final int limit;
  private final AtomicInteger used;
  private final LongSupplier nanos;
  private final Set<Slot> served = new LinkedHashSet<>();
  private final Set<Slot> beyond = new LinkedHashSet<>();

  /**
   * @param used is kept at the number of connections that are served
   */
  ConnectionSlots(int limit, AtomicInteger used, LongSupplier nanos) {
    this.limit = limit;
    this.used = used;
    this.nanos = nanos;
  }

  /**
   * Adds a new connection. Returns nothing if all others are busy, even those beyond the limit.
   *
   * @param close closes the connection; must not block
   */
  synchronized Optional<Slot> open(Runnable close) {
    Slot slot = new Slot(close);
    if (slot.takeFreePlace()) {
      return Optional.of(slot);
    }
    if (beyond.size() >= BEYOND && !closeLongestIdle(beyond, other -> !other.isBusy())) {
      return Optional.empty();
    }
    beyond.add(slot);
    return Optional.of(slot);
  }

  private boolean closeLongestIdle(Set<Slot> among, Predicate<Slot> mayBeClosed) {
    long now = nanos.getAsLong();
    Optional<Slot> idle =
        among.stream()
            .filter(mayBeClosed)
            .max(Comparator.comparingLong(slot -> now - slot.activeNanos));
    idle.ifPresent(
        slot -> {
          slot.remove();
          slot.close.run();
        });
    return idle.isPresent();
  }

  /** One connection, from its acceptance until both directions have ended. */
  final class Slot {
    private final Runnable close;
    private volatile long activeNanos = nanos.getAsLong();

    /** The requests whose answers have not been sent completely. */
    private int requests;

    private boolean isLong;

    private Slot(Runnable close) {
      this.close = close;
    }

    /**
     * The head of a request has arrived. The connection stays open until {@link #answered}.
     *
     * @return false if the connection is already being closed, so that no answer could be sent
     */
    boolean requested() {
      synchronized (ConnectionSlots.this) {
        requests++;
        return served.contains(this) || beyond.contains(this);
      }
    }

    /** The last part of an answer has been handed to the connection. */
    void answered() {
      wrote();
      synchronized (ConnectionSlots.this) {
        requests--;
        isLong &= isBusy();
      }
    }

    /** Output has left for the client. */
    void wrote() {
      activeNanos = nanos.getAsLong();
    }

    /** Returns whether the connection is within the limit, or has moved to a place that is free. */
    boolean isServed() {
      synchronized (ConnectionSlots.this) {
        return served.contains(this) || (beyond.contains(this) && takeFreePlace());
      }
    }

    /** Closes an idle connection and takes its place. Returns false if none is idle. */
    boolean replaceIdle() {
      synchronized (ConnectionSlots.this) {
        return beyond.contains(this) && closeLongestIdle(served, Slot::isIdle) && takeFreePlace();
      }
    }

    /** Returns false if long requests have used up the share that this kind may take. */
    boolean beginLong(LongRequest kind) {
      synchronized (ConnectionSlots.this) {
        long others =
            Stream.concat(served.stream(), beyond.stream()).filter(slot -> slot.isLong).count();
        isLong = others < limit - limit / kind.freePart;
        return isLong;
      }
    }

    /** A busy connection beyond the limit gets the place. May be called more than once. */
    void closed() {
      synchronized (ConnectionSlots.this) {
        remove();
        beyond.stream().filter(Slot::isBusy).findFirst().ifPresent(Slot::takeFreePlace);
      }
    }

    private void remove() {
      served.remove(this);
      beyond.remove(this);
      used.set(served.size());
    }

    private boolean isBusy() {
      return requests > 0;
    }

    private boolean isIdle() {
      return !isBusy() && nanos.getAsLong() - activeNanos >= IDLE.toNanos();
    }

    private boolean takeFreePlace() {
      if (served.size() >= limit) {
        return false;
      }
      beyond.remove(this);
      served.add(this);
      used.set(served.size());
      return true;
    }
  }
}
