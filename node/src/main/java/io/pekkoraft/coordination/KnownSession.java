package io.pekkoraft.coordination;

import io.pekkoraft.coordination.Wishes.Grant;
import io.pekkoraft.coordination.Wishes.Instance;
import java.lang.module.ModuleDescriptor.Version;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The leader's record of a {@linkplain SessionId session} during one term. */
final class KnownSession {
  private static final Version NO_VERSION = Version.parse("0.0.0");

  final SessionId id;
  private Version appVersion = NO_VERSION;
  private long heardNanos;
  private long sentNanos;
  private long revision;
  private Wishes wishes = Wishes.NONE;
  private Set<String> offers = Set.of();
  private Set<Grant> released = Set.of();
  private Map<String, Instance> acting = Map.of();

  KnownSession(Ping first, long nowNanos) {
    this.id = first.session();
    this.sentNanos = first.sentNanos() - 1;
    this.heardNanos = nowNanos;
  }

  /** Returns true if the ping was sent after all pings received so far. */
  boolean isNew(Ping ping) {
    return ping.sentNanos() - sentNanos > 0;
  }

  /** Records a ping, and returns true if the session's {@link Wishes} changed. */
  boolean hear(Ping ping, long nowNanos) {
    heardNanos = nowNanos;
    sentNanos = ping.sentNanos();
    Wishes reported = ping.wishes();
    if (reported == null || ping.revision() == revision) {
      return false;
    }
    revision = ping.revision();
    wishes = reported;
    appVersion = parse(reported.appVersion());
    offers = new HashSet<>(reported.offers());
    released = new HashSet<>(reported.released());
    acting = new HashMap<>();
    reported.acting().forEach(instance -> acting.put(instance.name(), instance));
    return true;
  }

  private static Version parse(String version) {
    try {
      return version.isEmpty() ? NO_VERSION : Version.parse(version);
    } catch (IllegalArgumentException unordered) {
      return NO_VERSION;
    }
  }

  /** Positive if this session runs a later version of the application than the other. */
  int compareVersion(KnownSession other) {
    return appVersion.compareTo(other.appVersion);
  }

  /** Returns the time at which the last ping was received. */
  long heardNanos() {
    return heardNanos;
  }

  long revision() {
    return revision;
  }

  Wishes wishes() {
    return wishes;
  }

  boolean offers(String name) {
    return !wishes.leaving() && offers.contains(name);
  }

  boolean hasReleased(TableEntry entry) {
    return !released.isEmpty() && released.contains(new Grant(entry.name(), entry.token()));
  }

  /**
   * Returns true if a later session at the same address reports that this session's process has
   * ended, so that none of that process's message handlers can still be running.
   */
  static boolean isOutlived(SessionId session, NavigableMap<SessionId, KnownSession> known) {
    SessionId first = new SessionId(session.name(), Long.MIN_VALUE);
    SessionId last = new SessionId(session.name(), Long.MAX_VALUE);
    return known.subMap(first, true, last, true).values().stream()
        .anyMatch(other -> other.wishes.endedBootIds().contains(session.life()));
  }

  /**
   * Returns the actor path of the singleton that this session runs with the entry's fencing token,
   * or null if there is none.
   */
  @Nullable String pathOf(TableEntry entry) {
    Instance instance = acting.get(entry.name());
    return instance != null && instance.token() == entry.token() ? instance.path() : null;
  }
}
