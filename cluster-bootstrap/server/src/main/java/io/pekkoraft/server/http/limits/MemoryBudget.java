package io.pekkoraft.server.http.limits;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory that all requests and responses in transit share. A request reserves memory in a
 * {@link Lease} before it allocates. If there is no room, slow clients are dropped. If that does
 * not free enough, the request is refused.
 *
 * <p>Slow clients are tolerated while there is room, because a fixed minimum transfer rate would
 * also abort a backup over a slow link. Thread-safe.
 */
public final class MemoryBudget {
  /**
   * The memory that a request may use without a reservation. It lets small reads, deletions and
   * lock requests work even when the budget is exhausted. The total of such memory is bounded,
   * because the number of connections is limited.
   */
  public static final int FREE_BYTES = 32 << 10;

  /** A client is slow if it has not sent or received {@link #PROGRESS_BYTES} in this time. */
  public static final Duration SLOW_AFTER = Duration.ofSeconds(2);

  static final int PROGRESS_BYTES = 256 << 10;

  /**
   * A transfer that makes no progress for this long counts as abandoned. This is longer than a
   * connection's idle timeout.
   */
  private static final Duration ABANDONED = Duration.ofMinutes(2);

  private final long limit;
  private final LongSupplier nanos;
  private final Runnable onDrop;
  private final Set<Lease> leases = new LinkedHashSet<>();
  private long used;

  /**
   * @param onDrop called for each slow client that is dropped for lack of room
   */
  MemoryBudget(long limit, LongSupplier nanos, Runnable onDrop) {
    this.limit = limit;
    this.nanos = nanos;
    this.onDrop = onDrop;
  }

  long limit() {
    return limit;
  }

  /**
   * Returns the size of the largest possible reservation. It is twice the budget's limit, because a
   * request may exceed that limit while no other request holds memory.
   */
  long maxLeaseBytes() {
    return 2 * limit;
  }

  synchronized long used() {
    for (Lease lease : List.copyOf(leases)) {
      if (lease.isSlowFor(ABANDONED)) {
        lease.drop();
      }
    }
    return used;
  }

  /** Drops one slow client that holds memory. Returns false if there is none. */
  public synchronized boolean dropSlowClient() {
    Optional<Lease> slow = leases.stream().filter(lease -> lease.isSlowFor(SLOW_AFTER)).findFirst();
    slow.ifPresent(Lease::drop);
    return slow.isPresent();
  }

  /** Returns a new, empty lease. */
  public Lease lease() {
    return new Lease();
  }

  /** The reservation of one request. */
  public final class Lease {
    private long bytes;
    private boolean isClosed;
    private @Nullable Runnable abort;
    private @Nullable Lease served;
    private long progressNanos;
    private long bytesSinceProgress;

    private Lease() {}

    /**
     * Sets the size of the reservation. Returns false, and changes nothing, if there is no room.
     */
    public boolean resize(long wanted) {
      synchronized (MemoryBudget.this) {
        if (isClosed) {
          return false;
        }
        if (wanted > Math.max(bytes, FREE_BYTES) && !makeRoom(wanted)) {
          return false;
        }
        set(wanted);
        return true;
      }
    }

    /**
     * Sets the size of the reservation, even if that exceeds the budget. This is for a response
     * that must be sent in any case.
     */
    void force(long wanted) {
      synchronized (MemoryBudget.this) {
        if (!resize(wanted) && !isClosed) {
          set(wanted);
        }
      }
    }

    /**
     * Marks the lease as waiting for its client, so that a slow client may be dropped.
     *
     * @param abortTransfer ends the transfer and frees its memory; must not block
     */
    public void dropWhenSlow(Runnable abortTransfer) {
      synchronized (MemoryBudget.this) {
        abort = abortTransfer;
        noteProgress();
      }
    }

    /**
     * Links this lease to another lease of the same request. This lease can then grow even if the
     * other one holds the whole budget.
     */
    void serve(Lease other) {
      synchronized (MemoryBudget.this) {
        served = other;
      }
    }

    /** Undoes {@link #dropWhenSlow}: the request no longer waits for its client. */
    void keep() {
      synchronized (MemoryBudget.this) {
        abort = null;
      }
    }

    /** Records that the client has sent or received more bytes. */
    void transferred(int more) {
      synchronized (MemoryBudget.this) {
        bytesSinceProgress += more;
        if (bytesSinceProgress >= PROGRESS_BYTES) {
          noteProgress();
        }
      }
    }

    /** Releases the reservation permanently. May be called more than once. */
    public void close() {
      synchronized (MemoryBudget.this) {
        set(0);
        isClosed = true;
      }
    }

    private boolean makeRoom(long wanted) {
      if (wanted > maxLeaseBytes()) {
        return false;
      }
      if (fits(wanted)) {
        return true;
      }
      for (Lease other : List.copyOf(leases)) {
        if (!other.equals(this) && other.isSlowFor(SLOW_AFTER)) {
          other.drop();
          onDrop.run();
          if (fits(wanted)) {
            return true;
          }
        }
      }
      return false;
    }

    private boolean fits(long wanted) {
      boolean isAlone = used == bytes + (served == null ? 0 : served.bytes);
      return isAlone || used - bytes + wanted <= limit;
    }

    private void set(long wanted) {
      long counted = wanted <= FREE_BYTES ? 0 : wanted;
      used += counted - bytes;
      bytes = counted;
      if (counted == 0) {
        leases.remove(this);
      } else if (leases.add(this)) {
        noteProgress(); // the time in which a stream had nothing to send must not count as slow
      }
    }

    private void noteProgress() {
      progressNanos = nanos.getAsLong();
      bytesSinceProgress = 0;
    }

    private boolean isSlowFor(Duration time) {
      return abort != null && nanos.getAsLong() - progressNanos >= time.toNanos();
    }

    private void drop() {
      close();
      Objects.requireNonNull(abort).run();
    }
  }
}
