package io.pekkoraft.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of a {@link RequestQueue}, and their deadlines. Each request occupies one
 * of a fixed number of slots, and holds one of the process's credits. Thread-safe, and without
 * locks.
 */
final class RequestSlots {
  /** Returned by {@link #reserve} if all slots are occupied, or no credit is left. */
  static final int NONE = -1;

  private final AtomicReferenceArray<@Nullable QueuedRequest<?>> slots;

  private final RequestCredits.Account credits;

  /** The slots from this one on were never used, and need no entry in {@link #released}. */
  private final AtomicInteger firstUnused = new AtomicInteger();

  private final Queue<Integer> released = new ConcurrentLinkedQueue<>();

  /** No unanswered request has an earlier deadline. */
  private final AtomicLong earliestDeadline = new AtomicLong(Long.MAX_VALUE);

  RequestSlots(int capacity, RequestCredits.Account credits) {
    this.slots = new AtomicReferenceArray<>(capacity);
    this.credits = credits;
  }

  /** How many slots may be occupied at present. */
  int limit() {
    return (int) Math.min(slots.length(), credits.allowance());
  }

  /** Takes a free slot, to be filled by {@link #put}; or returns {@link #NONE}. */
  int reserve() {
    if (!credits.take()) {
      return NONE;
    }
    int slot = freeSlot();
    if (slot == NONE) {
      credits.giveBack();
    }
    return slot;
  }

  private int freeSlot() {
    for (int unused = firstUnused.get(); unused < slots.length(); unused = firstUnused.get()) {
      if (firstUnused.compareAndSet(unused, unused + 1)) {
        return unused;
      }
    }
    Integer slot = released.poll();
    return slot == null ? NONE : slot;
  }

  void put(int slot, QueuedRequest<?> request) {
    slots.set(slot, request);
    noteDeadline(request.deadline());
  }

  void release(int slot) {
    slots.set(slot, null);
    released.add(slot);
    credits.giveBack();
  }

  private void noteDeadline(long deadline) {
    if (deadline < earliestDeadline.get()) {
      earliestDeadline.accumulateAndGet(deadline, Math::min);
    }
  }

  boolean isEmpty() {
    for (int slot = 0; slot < slots.length(); slot++) {
      if (slots.get(slot) != null) {
        return false;
      }
    }
    return true;
  }

  /** The requests, in the order of their slots. */
  List<QueuedRequest<?>> all() {
    List<QueuedRequest<?>> all = new ArrayList<>();
    for (int slot = 0; slot < slots.length(); slot++) {
      QueuedRequest<?> request = slots.get(slot);
      if (request != null) {
        all.add(request);
      }
    }
    return all;
  }

  /** No request is overdue before this time; {@link Long#MAX_VALUE} if none can be. */
  long earliestDeadline() {
    return earliestDeadline.get();
  }

  /**
   * Answers every request whose deadline has passed. The slots are scanned only if there may be
   * one: most requests are answered long before their deadline.
   *
   * @return whether there was any
   */
  boolean expire(long now) {
    if (now < earliestDeadline.get()) {
      return false;
    }
    // A request that comes from here on notes its deadline again, or is seen in its slot.
    earliestDeadline.set(Long.MAX_VALUE);
    boolean expired = false;
    for (int slot = 0; slot < slots.length(); slot++) {
      QueuedRequest<?> request = slots.get(slot);
      if (request != null) {
        if (now >= request.deadline()) {
          request.expire();
          expired = true;
        } else {
          noteDeadline(request.deadline());
        }
      }
    }
    return expired;
  }
}
