package io.pekkoraft.server.http.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Keeps a lagging node from overfilling the store. {@link WriteAdmission} checks the size of the
 * local state, which underestimates the group's state while the node lags. So after about 1 MiB of
 * writes, further writes wait for a linearizable read, which completes only when the node has
 * caught up. A read before every write would cost a round trip each time. Thread-safe.
 */
public final class CatchUpCheck {
  private static final long UNCHECKED_BYTES = 1 << 20;

  /** The approximate memory overhead of one stored key, lock or idempotency key. */
  private static final long BYTES_PER_ITEM = 512;

  private static final byte[] SMALL_QUERY = Layout.query(new Query(Query.Kind.CHANGED, "", "", 0));

  /** The size of all writes that have arrived here. */
  private final AtomicLong arrived = new AtomicLong();

  /** The value of {@link #arrived} when the latest successful read began. */
  private final AtomicLong checked = new AtomicLong();

  /** Counts a write, and returns whether the write may proceed without waiting for a read. */
  public boolean isRecentAfter(long bytes, int items) {
    return arrived.addAndGet(bytes + items * BYTES_PER_ITEM) - checked.get() <= UNCHECKED_BYTES;
  }

  /**
   * Runs a write that may enlarge the store, either at once or after this node has caught up.
   *
   * @param bytes the full size of the write. The data that it overwrites is not subtracted, because
   *     the local state may be stale.
   * @param items the number of keys or locks in the write
   * @param write checks whether the store has room, and proposes the write; it is given the time
   *     that is left
   * @param refused builds the result if this node fails to catch up, in which case nothing is
   *     proposed
   */
  public <T> CompletionStage<T> whenRecent(
      RaftGroup group,
      long bytes,
      int items,
      Duration timeout,
      Function<Duration, CompletionStage<T>> write,
      Function<Outcome, T> refused) {
    if (isRecentAfter(bytes, items)) {
      return write.apply(timeout);
    }
    long total = arrived.get();
    long startNanos = System.nanoTime();
    return group
        .read(SMALL_QUERY, ReadConsistency.linearizable(), timeout)
        .thenCompose(outcome -> {
          if (outcome instanceof ReadOutcome.Refused refusal) {
            return CompletableFuture.completedFuture(refused.apply(refusal.why()));
          }
          checked.accumulateAndGet(total, Math::max);
          Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
          return left.isNegative() || left.isZero()
              ? CompletableFuture.completedFuture(refused.apply(new Outcome.TimedOut(timeout)))
              : write.apply(left);
        });
  }
}
