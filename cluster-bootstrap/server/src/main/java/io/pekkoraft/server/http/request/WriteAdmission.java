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
 * Decides whether a write may be proposed. A full store refuses only writes that would enlarge it.
 * The node that receives the write decides before proposing it. The state machine cannot decide,
 * because the limit depends on a node's heap size, and all members must compute the same results.
 */
public final class WriteAdmission {
  /**
   * The number of bytes by which the write that fills the store may exceed the store's limit. The
   * margin is enough for one value of the maximum size.
   */
  private static final long OVERDRAFT_BYTES = (2 << 20) + 4096;

  /**
   * Limits overwrites in a full store. A snapshot in progress keeps overwritten values in memory,
   * so overwrites are refused once those values reach one eighth of the store's limit.
   */
  private static final int KEPT_PART = 8;

  private WriteAdmission() {}

  /** Returns whether these writes to {@code /kv} are all deletions. */
  public static boolean onlyFrees(List<KeyValueCommand.Write> writes) {
    return writes.stream().noneMatch(KeyValueCommand.Put.class::isInstance);
  }

  /** Returns whether the command only removes keys or releases a lock. */
  public static boolean onlyFrees(Command command) {
    return command instanceof Command.Update update
        ? update.changes().stream().allMatch(change -> change.kind() == Change.Kind.REMOVE)
        : command instanceof Command.Release;
  }

  /** Returns whether the store has room for these writes to {@code /kv}. */
  public static boolean admits(NodeLimits limits, List<KeyValueCommand.Write> writes) {
    return onlyFrees(writes)
        || admitsValues(
            limits, writes.stream().mapToLong(limits.state().store().view()::growth).sum());
  }

  /**
   * Returns whether there is room for a write's idempotency key. A retry needs no room, because its
   * key is already stored. The table of keys counts as full a little below its limit, and the
   * remaining space is reserved for deletions and lock releases.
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

  /** Returns whether the store has room for a new lock owner or waiter. */
  public static boolean admitsOwner(NodeLimits limits) {
    return !limits.usage(Resource.STORE).isFull();
  }

  /**
   * Proposes a map, counter or lock command if there is room for it. This method does not check the
   * room for a lock command. If such a command would add an owner of the lock, the caller must
   * check {@link #admitsOwner} first.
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

  /**
   * Increments the resource's count of refusals if the state machine refused the command for lack
   * of room. The state machine itself enforces the fixed limits on maps and locks.
   */
  private static Outcome counted(NodeLimits limits, Resource resource, Outcome outcome) {
    if (limits.usage(resource).isFull()
        && outcome instanceof Outcome.Committed committed
        && Layout.answer(committed.result()).status() == Answer.Status.REFUSED) {
      limits.refuse(resource);
    }
    return outcome;
  }
}
