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
 * Limits how much a node admits by an outdated size of the store. {@link WriteAdmission} looks at
 * what this node has applied, which does not grow while the node lags. So after about 1 MiB of
 * writes, the next ones wait for a linearizable read, which this node answers only when it has
 * caught up. Safe to use from any thread.
 */
public final class CatchUpCheck {
  private static final long UNCHECKED_BYTES = 1 << 20;

  /** About what a key, a lock or an idempotency key takes beside its own bytes. */
  private static final long BYTES_PER_ITEM = 512;

  private static final byte[] SMALL_QUERY = Layout.query(new Query(Query.Kind.CHANGED, "", "", 0));

  /** The size of all writes that have arrived here. */
  private final AtomicLong arrived = new AtomicLong();

  /** The value of {@link #arrived} when the latest successful read began. */
  private final AtomicLong checked = new AtomicLong();

  /** Counts a write, and returns whether it may go on without waiting. */
  public boolean isRecentAfter(long bytes, int items) {
    return arrived.addAndGet(bytes + items * BYTES_PER_ITEM) - checked.get() <= UNCHECKED_BYTES;
  }

  /**
   * Goes on with a write that may enlarge the store, at once or when this node has caught up.
   *
   * @param bytes the whole size of the write: an outdated state may be wrong about what it replaces
   * @param items the number of keys or locks that it writes
   * @param write decides on admission and proposes, within the time that is left
   * @param refused makes the answer if this node has not caught up; nothing was proposed then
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
        .thenCompose(
            outcome -> {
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
