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
 * timeout for headers is needed. Such a timeout could cut off an honest client on a slow link. This
 * class is thread-safe.
 */
final class ConnectionSlots {
  /**
   * How many connections beyond the limit are kept open, so that the server can read their first
   * request.
   */
  static final int BEYOND = 128;

  /** How long a connection must be unused before another connection may replace it. */
  static final Duration IDLE = Duration.ofSeconds(1);

  /**
   * The kinds of long request. A long request waits for another client's action, such as a write or
   * the release of a lock. Long requests must not take all connections, because the other client
   * needs a connection too.
   */
  enum LongRequest {
    WATCH(4),
    LOCK_WAIT(8);

    /**
     * A request of this kind is accepted only if it leaves {@code 1/freePart} of the connection
     * limit free for short requests.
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
    idle.ifPresent(slot -> {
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
     * Records that the headers of a request have arrived. The connection stays open until {@link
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
     * Returns whether this connection is one of the served connections. If it is beyond the limit
     * and a place has become free, this method gives it that place and returns true.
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
     * Removes this connection. If that makes room within the limit, a busy connection from beyond
     * the limit takes its place. May be called more than once.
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
