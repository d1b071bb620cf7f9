package io.pekkoraft.server.http.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Decides whether a write may be proposed. A full store refuses only what would enlarge it. The
 * decision is local and made before the log, because members with different heaps must apply the
 * same commands alike.
 */
public final class WriteAdmission {
  /** While the store is not full, one value of the largest size always fits. */
  private static final long OVERDRAFT_BYTES = (2 << 20) + 4096;

  /** A full store lets values be replaced until a snapshot keeps this part of it in old ones. */
  private static final int KEPT_PART = 8;

  private WriteAdmission() {}

  /** Whether these writes of {@code /kv} are all deletions. */
  public static boolean onlyFrees(List<KeyValueCommand.Write> writes) {
    return writes.stream().noneMatch(KeyValueCommand.Put.class::isInstance);
  }

  /** Whether this command of the structures only removes keys or releases a lock. */
  public static boolean onlyFrees(Command command) {
    return command instanceof Command.Update update
        ? update.changes().stream().allMatch(change -> change.kind() == Change.Kind.REMOVE)
        : command instanceof Command.Release;
  }

  /** Whether the store takes these writes of {@code /kv}. */
  public static boolean admits(NodeLimits limits, List<KeyValueCommand.Write> writes) {
    return onlyFrees(writes)
        || admitsValues(
            limits, writes.stream().mapToLong(limits.state().store().view()::growth).sum());
  }

  /**
   * Whether there is room for a write's idempotency key. A retry needs none. The table is full a
   * little below its limit, and the rest is for deletions and releases.
   */
  public static boolean admitsKey(NodeLimits limits, IdempotencyKey once, boolean onlyFrees) {
    if (!once.isGiven() || limits.state().knowsKey(once.text())) {
      return true;
    }
    Usage keys = limits.usage(Resource.IDEMPOTENCY_KEYS);
    return onlyFrees ? keys.left() > 0 : !keys.isFull();
  }

  private static boolean admitsValues(NodeLimits limits, long growth) {
    Usage store = limits.usage(Resource.STORE);
    return store.isFull()
        ? growth <= 0 && limits.keptBytes() < store.limit() / KEPT_PART
        : growth <= store.left() + OVERDRAFT_BYTES;
  }

  /**
   * Proposes a command of the structures if there is room for it.
   *
   * @param timeout for finding out whether an owner already has its lock
   */
  public static CompletionStage<Outcome> propose(
      RequestMemory memory,
      RaftGroup group,
      Command command,
      Duration timeout,
      Function<Duration, CompletionStage<Outcome>> proposal) {
    NodeLimits limits = memory.limits();
    if (command instanceof Command.Update update && !onlyFrees(update)) {
      return admitsValues(limits, limits.state().structures().growth(update))
          ? proposal.apply(timeout).thenApply(outcome -> counted(limits, Resource.MAPS, outcome))
          : CompletableFuture.completedFuture(memory.refuse(Resource.STORE));
    }
    if (command instanceof Command.Acquire acquire) {
      return limits.usage(Resource.STORE).isFull()
          ? renewOnly(memory, group, acquire, timeout, proposal)
          : proposal.apply(timeout).thenApply(outcome -> counted(limits, Resource.LOCKS, outcome));
    }
    return proposal.apply(timeout);
  }

  /** Maps and locks have fixed limits too. The state machine checks those; this only counts. */
  private static Outcome counted(NodeLimits limits, Resource resource, Outcome outcome) {
    if (limits.usage(resource).isFull()
        && outcome instanceof Outcome.Committed committed
        && Layout.answer(committed.result()).status() == Answer.Status.REFUSED) {
      limits.refuse(resource);
    }
    return outcome;
  }

  /** An owner must not lose its lock because there is no room for others. */
  private static CompletionStage<Outcome> renewOnly(
      RequestMemory memory,
      RaftGroup group,
      Command.Acquire acquire,
      Duration timeout,
      Function<Duration, CompletionStage<Outcome>> proposal) {
    long startNanos = System.nanoTime();
    byte[] query = Layout.query(new Query(Query.Kind.LOCK, acquire.name(), acquire.owner(), 0));
    return memory
        .read(group, query, ReadConsistency.linearizable(), timeout)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof ReadOutcome.Answered answered)) {
                return CompletableFuture.completedFuture(((ReadOutcome.Refused) outcome).why());
              }
              if (Layout.answer(answered.answer()).status() == Answer.Status.FREE) {
                return CompletableFuture.completedFuture(memory.refuse(Resource.STORE));
              }
              Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
              return left.isNegative() || left.isZero()
                  ? CompletableFuture.completedFuture(new Outcome.TimedOut(timeout))
                  : proposal.apply(left);
            });
  }
}
