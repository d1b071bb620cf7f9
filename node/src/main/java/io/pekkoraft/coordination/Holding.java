package io.pekkoraft.coordination;

import io.pekkoraft.coordination.HoldingEvent.Assigned;
import io.pekkoraft.coordination.HoldingEvent.Granted;
import io.pekkoraft.coordination.HoldingEvent.HandOver;
import io.pekkoraft.coordination.HoldingEvent.Lapsed;
import io.pekkoraft.coordination.HoldingEvent.LeaseLost;
import io.pekkoraft.coordination.HoldingEvent.Located;
import io.pekkoraft.coordination.HoldingEvent.Lost;
import io.pekkoraft.coordination.HoldingEvent.Refused;
import io.pekkoraft.coordination.HoldingEvent.Resumed;
import io.pekkoraft.coordination.Pong.Held;
import io.pekkoraft.coordination.Pong.Refusal;
import io.pekkoraft.coordination.SessionRequests.Asked;
import io.pekkoraft.coordination.Wishes.Acquisition;
import io.pekkoraft.coordination.Wishes.Grant;
import io.pekkoraft.coordination.Wishes.Instance;
import io.pekkoraft.log.GroupIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A session's side of the coordination protocol. It tracks which names the session wants, which it
 * holds, and for how long it may use them. A session is one run of a process. It sends each {@link
 * Ping} to the leader, which answers with a {@link Pong}.
 *
 * <p>A session gets a name in one of two ways. If it <em>offers</em> to host a singleton, the
 * leader may <em>assign</em> it the name with a <em>chained</em> lease, which ends with the
 * leader's own lease. If it <em>acquires</em> a name, it gets a lease with a time to live.
 *
 * <p>Only {@link #holds} is thread-safe. All times use the session's own clock. A list of {@link
 * HoldingEvent}s is in the order in which the events happened.
 */
@InternalApi
public final class Holding {
  /**
   * If only stale pongs arrive for a long time, the session assumes that the coordination group was
   * formed again or rolled back. This is that time, as a multiple of the duration of the leader's
   * lease.
   */
  private static final int SILENT_LEASES = 20;

  private volatile SessionId id;
  private final SessionRequests requests;
  private final Set<Grant> handOversAsked = new HashSet<>();
  private final Map<String, Instance> located = new HashMap<>();

  /**
   * The highest fencing token seen for each singleton whose location this session watches. Cleared
   * when the group is recovered or formed again, because new tokens are based on the time of day,
   * and may be lower if the leader's clock is behind.
   */
  private final Map<String, Long> newestLocated = new HashMap<>();

  private @Nullable Pong newest;
  private @Nullable Long lastSentNanos;

  /** Copied on write, because {@link #holds} reads it on any thread. */
  private volatile Map<String, Lease> held = Map.of();

  public Holding(SessionId id) {
    this(id, List.of());
  }

  /**
   * @param endedBootIds the boot ids of recent processes at the same address that are known to have
   *     ended
   */
  public Holding(SessionId id, List<Long> endedBootIds) {
    this.id = id;
    this.requests = new SessionRequests(id, endedBootIds);
  }

  public SessionId id() {
    return id;
  }

  /**
   * Returns true if this session has a valid lease on the name with this token.
   *
   * @param nowNanos the time, read just before the call
   */
  public boolean holds(String name, long token, long nowNanos) {
    Lease lease = held.get(name);
    return lease != null && lease.token() == token && lease.isValid(nowNanos);
  }

  // --- requests

  /**
   * @throws IllegalStateException if the name is already offered, or a session limit is reached
   * @throws IllegalArgumentException if the name is invalid
   */
  public void offer(String name) {
    requests.offer(name);
  }

  /** Withdraws an offer. If the name is held, the caller must stop its instance and release it. */
  public void withdraw(String name) {
    requests.withdraw(name);
  }

  /**
   * @throws IllegalStateException if a session limit is reached
   * @throws IllegalArgumentException if the name is invalid
   */
  public void watch(String name) {
    requests.watch(name);
  }

  public void unwatch(String name) {
    requests.unwatch(name);
    located.remove(name);
    newestLocated.remove(name);
  }

  /**
   * Publishes the actor path of a singleton's instance. An empty path means that the instance
   * accepts no more messages. The call is ignored unless this session holds the name with this
   * token.
   *
   * @throws IllegalStateException if the path is too long
   */
  public void acting(String name, long token, String path) {
    Lease lease = held.get(name);
    if (lease == null || lease.token() != token) {
      return;
    }
    if (path.isEmpty()) {
      requests.notActing(name);
    } else {
      requests.acting(new Instance(name, token, path));
    }
  }

  /**
   * Requests a lease, replacing any pending request for the name.
   *
   * @return the token if this owner already holds the lease, otherwise null
   * @throws IllegalStateException if a session limit is reached
   * @throws IllegalArgumentException if the name, owner or time to live is invalid
   */
  public @Nullable Long acquire(String name, String owner, long timeToLiveNanos, long nowNanos) {
    Acquisition asked = new Acquisition(name, owner, timeToLiveNanos);
    Lease lease = held.get(name);
    if (lease != null && lease.owner().equals(owner) && lease.isValid(nowNanos)) {
      return lease.token();
    }
    requests.acquire(asked, nowNanos);
    return null;
  }

  /** Cancels a lease request. If the lease is granted anyway, it is released. */
  public void forget(String name) {
    requests.forget(name);
  }

  /** Releases a grant that is no longer in use. {@link #holds} returns false for it from now on. */
  public void released(String name, long token) {
    Lease lease = held.get(name);
    if (lease != null && lease.token() == token) {
      requests.release(name, token);
      requests.notActing(name);
      Map<String, Lease> rest = new HashMap<>(held);
      rest.remove(name);
      held = rest;
    }
  }

  /**
   * Withdraws all offers. The caller must still stop the instances of the held names, and release
   * those names.
   */
  public void leave() {
    requests.leave();
  }

  /** Sets the version of the application. Must be called before the first ping. */
  public void appVersion(String version) {
    requests.appVersion(version);
  }

  /** Drops all leases, so that {@link #holds} returns false. */
  public void end() {
    held = Map.of();
  }

  // --- pings and pongs

  /**
   * @param nowNanos the time, read before the ping is sent
   * @param complete true to include all of the session's requests even if they are unchanged, for a
   *     leader that may not know this session
   */
  public Ping ping(long nowNanos, boolean complete) {
    Long last = lastSentNanos;
    // Send times must increase strictly, even if the clock has not advanced.
    long sent = last != null && nowNanos - last <= 0 ? last + 1 : nowNanos;
    lastSentNanos = sent;
    Pong known = newest;
    boolean isKnown = !complete && known != null && known.knownRevision() == requests.revision();
    return new Ping(id, sent, requests.revision(), isKnown ? null : requests.wishes());
  }

  /**
   * Returns true if the leader has not acknowledged the latest revision of this session's requests.
   */
  public boolean hasNews() {
    Pong known = newest;
    return known == null || known.knownRevision() != requests.revision();
  }

  /**
   * @param nowNanos the time, read after the pong was received
   */
  public List<HoldingEvent> onPong(Pong pong, long nowNanos) {
    if (!isForThis(pong)) {
      return List.of();
    }
    if (!isNewest(pong)) {
      return isFromResetGroup(pong, nowNanos) ? beginNewSession() : List.of();
    }
    // Expire leases first, so that a lapse is reported even if this pong renews the lease.
    List<HoldingEvent> events = new ArrayList<>(tick(nowNanos));
    boolean isRecovered = isFirstOfRecoveredGroup(pong);
    if (isRecovered) {
      newestLocated.clear();
    }
    newest = pong;
    Map<String, Held> listed = new TreeMap<>();
    Set<Grant> grants = new HashSet<>();
    for (Held one : pong.held()) {
      if (isRecovered && !holds(one.name(), one.token(), nowNanos)) {
        requests.release(one.name(), one.token());
      } else {
        listed.put(one.name(), one);
      }
      grants.add(new Grant(one.name(), one.token()));
    }
    requests.keepReleased(grants);
    handOversAsked.retainAll(grants);
    Map<String, Lease> next = new HashMap<>();
    for (Lease lease : new TreeMap<>(held).values()) {
      Held still = listed.get(lease.name());
      if (still == null || still.token() != lease.token()) {
        lost(lease, events);
      }
    }
    for (Held one : listed.values()) {
      Lease lease = lease(one, pong, nowNanos, events);
      if (lease != null) {
        next.put(one.name(), lease);
      }
    }
    held = next;
    listed.values().forEach(one -> handOver(one, events));
    refusals(pong, events);
    locate(pong, events);
    return events;
  }

  private boolean isForThis(Pong pong) {
    Long last = lastSentNanos;
    // A pong echoes the send time of its ping. Reject a pong whose echoed time is later than the
    // last ping, because it could extend a lease without limit.
    return pong.session().equals(id) && last != null && pong.echoNanos() - last <= 0;
  }

  /**
   * Returns false for a pong that arrives out of order. Such a pong may list a grant that this
   * session has since released. Using that grant would be unsafe, because the leader reassigns a
   * released name without waiting for the lease to expire.
   */
  private boolean isNewest(Pong pong) {
    Pong before = newest;
    return before == null || pong.isNewerThan(before.term(), before.counter());
  }

  /**
   * Returns true if the group was recovered or restored since the last pong. The lost part of its
   * log may have given a name to another session, with a greater token. The caller therefore
   * releases every grant whose lease is no longer valid, so that the name is granted again with a
   * new token.
   */
  private boolean isFirstOfRecoveredGroup(Pong pong) {
    Pong before = newest;
    return before != null
        && (pong.term() / GroupIdentity.TERMS > before.term() / GroupIdentity.TERMS
            || !pong.mayShareEpochWith(before));
  }

  /**
   * Returns true if the group was formed again or rolled back to older data. Its terms and counters
   * then restart, so all its pongs look stale for a long time.
   */
  private boolean isFromResetGroup(Pong pong, long nowNanos) {
    Pong before = newest;
    return before != null
        && pong.echoNanos() - before.echoNanos() > SILENT_LEASES * before.leaseNanos()
        && held.values().stream().noneMatch(lease -> lease.isValid(nowNanos));
  }

  /** Switches to a new boot id, so that late pongs from before the group's reset are ignored. */
  private List<HoldingEvent> beginNewSession() {
    List<HoldingEvent> events = new ArrayList<>();
    new TreeMap<>(held).values().forEach(lease -> lost(lease, events));
    held = Map.of();
    handOversAsked.clear();
    newestLocated.clear();
    requests.keepReleased(Set.of());
    newest = null;
    id = new SessionId(id.name(), id.life() == -1 ? 1 : id.life() + 1);
    return events;
  }

  private void lost(Lease lease, List<HoldingEvent> events) {
    requests.notActing(lease.name());
    events.add(
        lease.chained()
            ? new Lost(lease.name(), lease.token())
            : new LeaseLost(lease.name(), lease.owner(), lease.token(), "it was taken away"));
  }

  /** Returns the lease for a grant in the pong, or null if this session must not use the grant. */
  private @Nullable Lease lease(Held one, Pong pong, long nowNanos, List<HoldingEvent> events) {
    if (requests.hasReleased(one.name(), one.token())) {
      return null;
    }
    boolean chained = one.validNanos() == 0;
    // A chained lease counts from the leader's last heartbeat that a majority acknowledged.
    // Subtracting that heartbeat's age from the ping's send time gives a safe, early estimate.
    long until =
        chained
            ? pong.echoNanos() - pong.provenAgeNanos() + pong.leaseNanos()
            : pong.echoNanos() + one.validNanos();
    Lease before = held.get(one.name());
    if (before != null && before.token() == one.token()) {
      // A leader has granted both the old and the new expiry time, so the later one applies.
      long end = before.untilNanos() - until > 0 ? before.untilNanos() : until;
      Lease now = new Lease(one.name(), one.token(), one.owner(), chained, end, before.lapsed());
      if (now.lapsed() && now.isValid(nowNanos)) {
        events.add(new Resumed(now.name(), now.token()));
        return now.withLapsed(false);
      }
      return now;
    }
    Lease fresh = new Lease(one.name(), one.token(), one.owner(), chained, until, false);
    return chained ? assigned(fresh, events) : granted(fresh, nowNanos, events);
  }

  private @Nullable Lease assigned(Lease fresh, List<HoldingEvent> events) {
    if (!requests.offers(fresh.name())) {
      requests.release(fresh.name(), fresh.token()); // the offer was withdrawn
      return null;
    }
    events.add(new Assigned(fresh.name(), fresh.token()));
    return fresh;
  }

  private @Nullable Lease granted(Lease fresh, long nowNanos, List<HoldingEvent> events) {
    Asked asked = requests.asked(fresh.name());
    if (asked == null || !asked.acquisition().owner().equals(fresh.owner())) {
      requests.release(fresh.name(), fresh.token()); // The request was cancelled.
      return null;
    }
    if (!fresh.isValid(nowNanos)) {
      return null; // The lease has already expired. The request stays, and waits for the next pong.
    }
    requests.forget(fresh.name());
    events.add(new Granted(fresh.name(), fresh.owner(), fresh.token()));
    return fresh;
  }

  private void handOver(Held one, List<HoldingEvent> events) {
    Grant grant = new Grant(one.name(), one.token());
    if (!one.handOver()) {
      handOversAsked.remove(grant);
    } else if (held.containsKey(one.name()) && handOversAsked.add(grant)) {
      events.add(new HandOver(one.name(), one.token()));
    }
  }

  private void refusals(Pong pong, List<HoldingEvent> events) {
    for (Refusal refusal : pong.refused()) {
      Asked asked = requests.asked(refusal.name());
      // Ignore a refusal whose ping was sent before this request was made.
      if (asked != null && pong.echoNanos() - asked.sinceNanos() >= 0) {
        requests.forget(refusal.name());
        events.add(new Refused(refusal.name(), asked.acquisition().owner(), refusal.heldBy()));
      }
    }
  }

  private void locate(Pong pong, List<HoldingEvent> events) {
    for (Instance instance : pong.instances()) {
      if (requests.watches(instance.name()) && !isStale(instance)) {
        if (!instance.path().isEmpty()) {
          newestLocated.put(instance.name(), instance.token());
        }
        Instance before = located.put(instance.name(), instance);
        String path = before == null ? "" : before.path();
        boolean same =
            instance.path().equals(path)
                && (path.isEmpty() || (before != null && before.token() == instance.token()));
        if (!same) {
          events.add(new Located(instance.name(), instance));
        }
      }
    }
  }

  private boolean isStale(Instance instance) {
    return !instance.path().isEmpty()
        && instance.token() < newestLocated.getOrDefault(instance.name(), 0L);
  }

  // --- time

  /** To be called every ping interval. */
  public List<HoldingEvent> tick(long nowNanos) {
    List<HoldingEvent> events = new ArrayList<>();
    Map<String, Lease> next = null;
    for (Lease lease : held.values()) {
      if (!lease.lapsed() && !lease.isValid(nowNanos)) {
        next = next == null ? new TreeMap<>(held) : next;
        if (lease.chained()) {
          next.put(lease.name(), lease.withLapsed(true));
          events.add(new Lapsed(lease.name(), lease.token()));
        } else {
          // Unlike a chained lease, a lease with a time to live never resumes after it expires.
          next.remove(lease.name());
          requests.release(lease.name(), lease.token());
          events.add(
              new LeaseLost(
                  lease.name(),
                  lease.owner(),
                  lease.token(),
                  "no leader answered within its time to live"));
        }
      }
    }
    if (next != null) {
      held = next;
    }
    return events;
  }

  // --- queries

  /**
   * Returns the token of a held name, even if its lease has lapsed, or null if the name is not
   * held.
   */
  public @Nullable Long token(String name) {
    Lease lease = held.get(name);
    return lease == null ? null : lease.token();
  }

  /** Returns the grants of the assigned names that are not yet released. */
  public List<Grant> assigned() {
    List<Grant> grants = new ArrayList<>();
    for (Lease lease : new TreeMap<>(held).values()) {
      if (lease.chained()) {
        grants.add(new Grant(lease.name(), lease.token()));
      }
    }
    return grants;
  }

  /** Returns the owner of a held lease, or null if the name is not held. */
  public @Nullable String owner(String name) {
    Lease lease = held.get(name);
    return lease == null ? null : lease.owner();
  }

  /**
   * Returns true if a leader has confirmed, after {@code sinceNanos}, that this session neither
   * holds the name nor has a pending assignment of it.
   */
  public boolean isGone(String name, long sinceNanos) {
    Pong known = newest;
    return known != null
        && known.echoNanos() - sinceNanos >= 0
        && known.knownRevision() == requests.revision()
        && !held.containsKey(name)
        && !requests.hasReleased(name)
        && !known.undecided().contains(name);
  }

  /**
   * Returns true if no name is assigned to this session and the leader has confirmed all releases.
   */
  public boolean hasHandedOverAll() {
    return assigned().isEmpty() && !requests.hasReleasedAny();
  }

  /** Returns the last known instance of a watched name, or null if there is none. */
  public @Nullable Instance located(String name) {
    Instance instance = located.get(name);
    return instance == null || instance.path().isEmpty() ? null : instance;
  }

  /**
   * Returns true if this is the newest accepted pong. The session treats its sender as the leader.
   */
  public boolean follows(Pong pong) {
    return pong.equals(newest);
  }
}
