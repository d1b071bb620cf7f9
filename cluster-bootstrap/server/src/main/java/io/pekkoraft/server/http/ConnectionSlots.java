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
 * Decides which connections are served when there are more than the limit. When a connection beyond
 * the limit sends a request, it replaces the connection that has been idle the longest.
 *
 * <p>A connection is busy from the moment a request's headers are complete until the response ends.
 * A client that sends its headers slowly therefore counts as idle and can be replaced. So no
 * timeout for headers is needed. Such a timeout could cut off an honest client on a slow link.
 * Thread-safe.
 */
final class ConnectionSlots {
  /** The number of connections beyond the limit that are kept open to read their first request. */
  static final int BEYOND = 128;

  /** How long a connection must be unused before another connection may replace it. */
  static final Duration IDLE = Duration.ofSeconds(1);

  /**
   * The kinds of request that wait for another client's action. They must not take all connections,
   * because that client needs one too.
   */
  enum LongRequest {
    WATCH(4),
    LOCK_WAIT(8);

    /**
     * A request of this kind is refused unless {@code 1/freePart} of the slots remain available for
     * short requests.
     */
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
   * @param used a gauge that this class sets to the number of served connections
   */
  ConnectionSlots(int limit, AtomicInteger used, LongSupplier nanos) {
    this.limit = limit;
    this.used = used;
    this.nanos = nanos;
  }

  /**
   * Adds a new connection. Returns empty if there is no room even beyond the limit.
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

  /** One connection, from when it is accepted until both directions have ended. */
  final class Slot {
    private final Runnable close;
    private volatile long activeNanos = nanos.getAsLong();

    /** The number of requests whose answers have not been sent completely. */
    private int requests;

    private boolean isLong;

    private Slot(Runnable close) {
      this.close = close;
    }

    /**
     * Records that the head of a request has arrived. The connection stays open until {@link
     * #answered}.
     *
     * @return false if the connection is already being closed, so that no answer could be sent
     */
    boolean requested() {
      synchronized (ConnectionSlots.this) {
        requests++;
        return served.contains(this) || beyond.contains(this);
      }
    }

    /** Records that the last part of a response has been handed to the connection. */
    void answered() {
      wrote();
      synchronized (ConnectionSlots.this) {
        requests--;
        isLong &= isBusy();
      }
    }

    /** Records that bytes were sent to the client. */
    void wrote() {
      activeNanos = nanos.getAsLong();
    }

    /**
     * Returns whether the connection is within the limit. A connection that is beyond the limit
     * first takes a free slot, if there is one.
     */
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

    /**
     * Starts a long request. Returns false if long requests already fill the quota for this kind.
     */
    boolean beginLong(LongRequest kind) {
      synchronized (ConnectionSlots.this) {
        long others =
            Stream.concat(served.stream(), beyond.stream()).filter(slot -> slot.isLong).count();
        isLong = others < limit - limit / kind.freePart;
        return isLong;
      }
    }

    /**
     * Frees the slot, and gives it to a busy connection beyond the limit. May be called more than
     * once.
     */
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
