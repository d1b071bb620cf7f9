package io.pekkoraft.server.http.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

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

  /** Whether the store takes a new owner of a lock, or a new place in its queue. */
  public static boolean admitsOwner(NodeLimits limits) {
    return !limits.usage(Resource.STORE).isFull();
  }

  /**
   * Proposes a command of the structures if there is room for it. A request for a lock is always
   * proposed: only the caller knows whether it needs {@link #admitsOwner}.
   */
  public static CompletionStage<Outcome> propose(
      RequestMemory memory, Command command, Supplier<CompletionStage<Outcome>> proposal) {
    NodeLimits limits = memory.limits();
    if (command instanceof Command.Update update && !onlyFrees(update)) {
      return admitsValues(limits, limits.state().structures().growth(update))
          ? proposal.get().thenApply(outcome -> counted(limits, Resource.MAPS, outcome))
          : CompletableFuture.completedFuture(memory.refuse(Resource.STORE));
    }
    if (command instanceof Command.Acquire) {
      return proposal.get().thenApply(outcome -> counted(limits, Resource.LOCKS, outcome));
    }
    return proposal.get();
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
}
