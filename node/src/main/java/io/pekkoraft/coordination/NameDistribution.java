package io.pekkoraft.coordination;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the singletons that are assigned to each {@linkplain SessionId session}. Only sessions
 * that may receive further singletons are included. The counts decide which session hosts a new
 * singleton, and which singleton is moved to balance the load.
 */
final class NameDistribution {
  private final List<KnownSession> receivers = new ArrayList<>();
  private final Map<SessionId, Integer> counts = new HashMap<>();

  /**
   * @param sessions all sessions, sorted by id
   * @param mayReceive tests whether a session has pinged the leader recently and is not about to
   *     have a singleton or lease revoked
   */
  NameDistribution(
      TableView view, Collection<KnownSession> sessions, Predicate<KnownSession> mayReceive) {
    for (KnownSession session : sessions) {
      if (mayReceive.test(session)) {
        receivers.add(session);
        int chained = 0;
        for (TableEntry entry : view.heldBy(session.id)) {
          chained += entry.isChained() ? 1 : 0;
        }
        counts.put(session.id, chained);
      }
    }
  }

  /** Adjusts the number of names that a session holds. */
  void count(SessionId session, int change) {
    counts.computeIfPresent(session, (id, count) -> count + change);
  }

  /**
   * Returns the least loaded session that offers to host the name, or null if there is none.
   * Sessions with the latest application version come first, because a rolling update will not stop
   * them.
   */
  @Nullable KnownSession leastLoadedOffering(String name) {
    KnownSession leastLoaded = null;
    for (KnownSession session : receivers) {
      if (session.offers(name) && (leastLoaded == null || isBetterHost(session, leastLoaded))) {
        leastLoaded = session;
      }
    }
    return leastLoaded;
  }

  private boolean isBetterHost(KnownSession one, KnownSession other) {
    int byVersion = one.compareVersion(other);
    return byVersion == 0 ? of(one.id) < of(other.id) : byVersion > 0;
  }

  /**
   * Returns true if the sessions that offer the name run different application versions. A rolling
   * update is then in progress, and will move the name anyway.
   */
  private boolean hasMixedVersions(String name, KnownSession holder) {
    return receivers.stream()
        .anyMatch(other -> other.offers(name) && other.compareVersion(holder) != 0);
  }

  /**
   * Returns a name to move from the most loaded session, or null if no move improves the balance.
   */
  @Nullable TableEntry nextToMove(TableView view, Predicate<TableEntry> movable) {
    TableEntry best = null;
    int most = 0;
    for (KnownSession source : receivers) {
      int count = of(source.id);
      if (count >= 2 && count > most) {
        TableEntry entry = movableOf(source, view, movable);
        if (entry != null) {
          best = entry;
          most = count;
        }
      }
    }
    return best;
  }

  private @Nullable TableEntry movableOf(
      KnownSession source, TableView view, Predicate<TableEntry> movable) {
    for (TableEntry entry : view.heldBy(source.id)) {
      if (entry.isChained() && movable.test(entry)) {
        KnownSession leastLoaded = leastLoadedOffering(entry.name());
        if (leastLoaded != null
            && of(leastLoaded.id) + 2 <= of(source.id)
            && !hasMixedVersions(entry.name(), source)) {
          return entry;
        }
      }
    }
    return null;
  }

  private int of(SessionId session) {
    return counts.getOrDefault(session, 0);
  }
}
