package io.pekkoraft.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The unanswered requests of a {@link RequestQueue}, and their deadlines. Each request occupies one
 * of a limited number of slots, and holds one of the {@link RequestCredits} that limit the requests
 * of the whole process. Only occupied slots use memory. Thread-safe.
 */
final class RequestSlots {
  /** Returned by {@link #reserve} if all slots are occupied, or no credit is left. */
  static final long NONE = -1;

  private static final Comparator<QueuedRequest<?>> BY_SLOT =
      Comparator.comparingLong(request -> request.slot);

  /** Slots are numbered in the order in which they are reserved, and no number is used twice. */
  private final Map<Long, QueuedRequest<?>> slots = new ConcurrentHashMap<>();

  private final AtomicLong nextSlot = new AtomicLong();
  private final AtomicInteger occupied = new AtomicInteger();
  private final int capacity;
  private final RequestCredits.Account credits;
  private final Runnable onEarlierDeadline;

  /** A lower bound on the deadlines of all unanswered requests. */
  private final AtomicLong earliestDeadline = new AtomicLong(Long.MAX_VALUE);

  RequestSlots(int capacity, RequestCredits.Account credits, Runnable onEarlierDeadline) {
    this.capacity = capacity;
    this.onEarlierDeadline = onEarlierDeadline;
    this.credits = credits;
  }

  int capacity() {
    return capacity;
  }

  /** How many slots may be occupied at present. */
  int limit() {
    return (int) Math.min(capacity, credits.allowance());
  }

  /** Takes a free slot, to be filled by {@link #put}; or returns {@link #NONE}. */
  long reserve() {
    if (!credits.take()) {
      return NONE;
    }
    long slot = freeSlot();
    if (slot == NONE) {
      credits.giveBack();
    }
    return slot;
  }

  private long freeSlot() {
    for (int count = occupied.get(); count < capacity; count = occupied.get()) {
      if (occupied.compareAndSet(count, count + 1)) {
        return nextSlot.getAndIncrement();
      }
    }
    return NONE;
  }

  void put(long slot, QueuedRequest<?> request) {
    slots.put(slot, request);
    noteDeadline(request.deadline());
  }

  void release(long slot) {
    slots.remove(slot);
    occupied.decrementAndGet();
    credits.giveBack();
  }

  private void noteDeadline(long deadline) {
    if (deadline < earliestDeadline.get()) {
      earliestDeadline.accumulateAndGet(deadline, Math::min);
      onEarlierDeadline.run();
    }
  }

  boolean isEmpty() {
    return occupied.get() == 0;
  }

  /** The requests, in the order of their slots. */
  List<QueuedRequest<?>> all() {
    List<QueuedRequest<?>> all = new ArrayList<>(slots.values());
    all.sort(BY_SLOT);
    return all;
  }

  /** Returns a lower bound on all deadlines, or {@link Long#MAX_VALUE} if there are none. */
  long earliestDeadline() {
    return earliestDeadline.get();
  }

  /**
   * Answers every request whose deadline has passed. The slots are scanned only if a request may be
   * overdue, because most requests are answered long before their deadline.
   *
   * @return whether any request was overdue
   */
  boolean expire(long now) {
    if (now < earliestDeadline.get()) {
      return false;
    }
    // This reset loses no deadline: a request that is added concurrently either records its
    // deadline afterwards or is found by the scan.
    earliestDeadline.set(Long.MAX_VALUE);
    List<QueuedRequest<?>> overdue = new ArrayList<>();
    for (QueuedRequest<?> request : slots.values()) {
      if (now >= request.deadline()) {
        overdue.add(request);
      } else {
        noteDeadline(request.deadline());
      }
    }
    overdue.sort(BY_SLOT);
    overdue.forEach(QueuedRequest::expire);
    return !overdue.isEmpty();
  }
}
