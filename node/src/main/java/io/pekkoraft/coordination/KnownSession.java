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

/** What the leader of a term has heard of a session. */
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

  /** True unless it was sent before another that was heard. */
  boolean isNew(Ping ping) {
    return ping.sentNanos() - sentNanos > 0;
  }

  /** Returns true if its wishes changed. */
  boolean hear(Ping ping, long nowNanos) {
    heardNanos = nowNanos;
    sentNanos = ping.sentNanos();
    Wishes said = ping.wishes();
    if (said == null || ping.revision() == revision) {
      return false;
    }
    revision = ping.revision();
    wishes = said;
    appVersion = parse(said.appVersion());
    offers = new HashSet<>(said.offers());
    released = new HashSet<>(said.released());
    acting = new HashMap<>();
    said.acting().forEach(instance -> acting.put(instance.name(), instance));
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

  /** When its last ping was received. */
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
   * True if a later session of the same process says that this one is over: its process is gone
   * with all its handlers.
   */
  static boolean isOutlived(SessionId session, NavigableMap<SessionId, KnownSession> known) {
    SessionId first = new SessionId(session.name(), Long.MIN_VALUE);
    SessionId last = new SessionId(session.name(), Long.MAX_VALUE);
    return known.subMap(first, true, last, true).values().stream()
        .anyMatch(other -> other.wishes.endedBootIds().contains(session.life()));
  }

  /** Where it acts under this very grant, or null. */
  @Nullable String pathOf(TableEntry entry) {
    Instance instance = acting.get(entry.name());
    return instance != null && instance.token() == entry.token() ? instance.path() : null;
  }
}
