package io.pekkoraft.structures;

import io.pekkoraft.rules.FencingTokens;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The holders of each lock or semaphore, and the waiters in the order of their arrival. A lock has
 * one permit and a semaphore has several. A leader latch is stored as a lock. A <em>claim</em> is
 * the record of one holder or waiter. A lock without claims takes no memory.
 */
final class Claims {
  /** The heap overhead of a claim, including the overhead of its lock. */
  private static final long OBJECT_BYTES = 550;

  private static final Comparator<Claimant> ORDER =
      Comparator.comparing(Claimant::name)
          .thenComparingLong(Claimant::session)
          .thenComparing(Claimant::owner);

  /**
   * @param session the owning session, or 0 if the claim has a time to live instead
   */
  record Claimant(String name, long session, String owner) implements Comparable<Claimant> {
    @Override
    public int compareTo(Claimant other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * @param token the fencing token, or 0 while the claim is queued
   * @param timeToLiveNanos the time to live, counted from the grant
   * @param endNanos when the grant or the wait expires, on the clock of the replicated log
   */
  record Claim(long token, long timeToLiveNanos, long endNanos, long proposedMicros) {}

  static final class Lock {
    int permits = 1;
    final Map<Claimant, Claim> held = new LinkedHashMap<>();
    final Map<Claimant, Claim> queue = new LinkedHashMap<>();
  }

  final NavigableMap<String, Lock> locks = new TreeMap<>();

  /** The highest fencing token issued so far. */
  long lastToken;

  private final ExpiryIndex<Claimant> ends = new ExpiryIndex<>();
  private final Consumer<String> changed;
  private int count;
  private long heapBytes;

  /**
   * @param changed receives the name of a lock when a permit is granted or released
   */
  Claims(Consumer<String> changed) {
    this.changed = changed;
  }

  int count() {
    return count;
  }

  long heapBytes() {
    return heapBytes;
  }

  private static long heapBytes(Claimant by) {
    return OBJECT_BYTES + HeapSize.ofText(by.name) + HeapSize.ofText(by.owner);
  }

  long nextEnd() {
    return ends.next();
  }

  void expire(long index, long nowNanos) {
    ends.until(nowNanos).forEach(by -> release(index, nowNanos, by));
  }

  void sessionEnded(long index, long nowNanos, long session) {
    ends.of(session).forEach(by -> release(index, nowNanos, by));
  }

  Answer acquire(Rules rules, long index, long nowNanos, long session, Command.Acquire asked) {
    boolean ofSession = asked.timeToLiveNanos() == 0;
    if (ofSession && session == 0) {
      return Answer.refused("it has no time to live, and comes by no session");
    }
    Claimant by = new Claimant(asked.name(), ofSession ? session : 0, asked.owner());
    Lock lock = locks.get(by.name);
    Claim held = lock == null ? null : lock.held.get(by);
    if (held != null) {
      return renew(rules, nowNanos, by, asked.timeToLiveNanos());
    }
    if (lock != null && lock.permits != asked.permits() && rules.fixesPermits()) {
      return Answer.refused(
          "the lock is held with permits=" // concatenated, so that no locale affects the digits
              + lock.permits
              + ", and this request has permits="
              + asked.permits()
              + ": use the same number for all requests of one name");
    }
    if (count >= StructuresLimits.MAX_CLAIMS) {
      return Answer.refused(
          "there is no room for it: " + StructuresLimits.MAX_CLAIMS + " hold locks or wait");
    }
    boolean isFree = lock == null || (lock.queue.isEmpty() && lock.held.size() < asked.permits());
    if (!isFree && asked.waitNanos() == 0) {
      return state(by, rules.holdersNamed());
    }
    // A request for a free lock also enters the queue, and is promoted immediately.
    Lock entered = lock == null ? new Lock() : lock;
    locks.put(by.name, entered);
    entered.permits = asked.permits();
    long until = ExpiryIndex.after(nowNanos, Math.max(1, asked.waitNanos()));
    long timeToLive = asked.timeToLiveNanos();
    Claim queued = entered.queue.get(by);
    if (queued != null) {
      until = rules.renewed(queued.endNanos, until);
      timeToLive = rules.renewed(queued.timeToLiveNanos, timeToLive);
    }
    set(entered.queue, by, new Claim(0, timeToLive, until, asked.proposedMicros()));
    promote(index, nowNanos, by.name, entered);
    return state(by, rules.holdersNamed());
  }

  Answer renew(Rules rules, long nowNanos, Claimant by, long timeToLiveNanos) {
    Lock lock = locks.get(by.name);
    Claim held = lock == null ? null : lock.held.get(by);
    if (lock != null && held != null) {
      long end = rules.renewed(held.endNanos, ExpiryIndex.after(nowNanos, timeToLiveNanos));
      set(lock.held, by, new Claim(held.token, timeToLiveNanos, end, held.proposedMicros));
    }
    return state(by, rules.holdersNamed());
  }

  /** Releases only the grant with this token. A later grant or a queued request is not affected. */
  Answer release(long index, long nowNanos, Claimant by, long token) {
    Lock lock = locks.get(by.name);
    Claim held = lock == null ? null : lock.held.get(by);
    return held != null && held.token == token
        ? release(index, nowNanos, by)
        : Answer.of(Status.FREE, 0L, by.session, 0L);
  }

  /** Releases the claimant's permit, or removes the claimant from the queue. */
  Answer release(long index, long nowNanos, Claimant by) {
    Lock lock = locks.get(by.name);
    if (lock == null) {
      return Answer.of(Status.FREE, 0L, by.session, 0L);
    }
    boolean was = set(lock.held, by, null) != null;
    was |= set(lock.queue, by, null) != null;
    promote(index, nowNanos, by.name, lock);
    if (lock.held.isEmpty() && lock.queue.isEmpty()) {
      locks.remove(by.name);
    }
    if (was) {
      changed.accept(by.name);
    }
    return Answer.of(was ? Status.DONE : Status.FREE, 0L, by.session, 0L);
  }

  private void promote(long index, long nowNanos, String name, Lock lock) {
    while (lock.held.size() < lock.permits && !lock.queue.isEmpty()) {
      Map.Entry<Claimant, Claim> first = lock.queue.entrySet().iterator().next();
      Claim waited = first.getValue();
      lastToken = FencingTokens.next(lastToken, index, waited.proposedMicros);
      long end = ExpiryIndex.after(nowNanos, waited.timeToLiveNanos);
      Claimant by = first.getKey();
      set(lock.queue, by, null);
      set(lock.held, by, new Claim(lastToken, waited.timeToLiveNanos, end, waited.proposedMicros));
      changed.accept(name);
    }
  }

  /** Sets or removes a claim, and returns the previous one. */
  @Nullable Claim set(Map<Claimant, Claim> in, Claimant by, @Nullable Claim next) {
    Claim before = next == null ? in.remove(by) : in.put(by, next);
    if (before != null) {
      ends.remove(by, by.session, before.endNanos);
      count--;
      heapBytes -= heapBytes(by);
    }
    if (next != null) {
      ends.add(by, by.session, next.endNanos);
      count++;
      heapBytes += heapBytes(by);
    }
    return before;
  }

  /** Returns the claimant's status and the lock's holders. */
  Answer state(Claimant by, int mostHolders) {
    Lock lock = locks.get(by.name);
    if (lock == null) {
      return Answer.of(Status.FREE, 0L, by.session, 0L);
    }
    Claim held = lock.held.get(by);
    List<Item> holders =
        lock.held.entrySet().stream()
            .limit(mostHolders)
            .map(one -> new Item(one.getKey().owner, null, one.getValue().token))
            .toList();
    return new Answer(
        held != null ? Status.HELD : lock.queue.containsKey(by) ? Status.QUEUED : Status.FREE,
        List.of(held == null ? 0L : held.token, by.session, (long) lock.queue.size()),
        holders,
        "");
  }
}
