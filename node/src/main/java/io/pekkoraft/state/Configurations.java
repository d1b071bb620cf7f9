package io.pekkoraft.state;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * The configurations in a log. A configuration takes effect when its entry is appended, even before
 * it is committed (Raft 6). If the entry is truncated, the previous configuration applies again.
 * Configurations that were superseded before the newest snapshot are dropped.
 */
final class Configurations {
  private record At(LogPosition position, Configuration configuration) {
    long index() {
      return position.index();
    }
  }

  /** Oldest first; never empty. */
  private final List<At> known = new ArrayList<>();

  /**
   * @param first the configuration with which the group was formed
   */
  Configurations(Configuration first) {
    known.add(new At(LogPosition.ZERO, first));
  }

  Configuration newest() {
    return last().configuration();
  }

  /** Returns the position of the newest configuration, or {@code ZERO} for the initial one. */
  LogPosition newestPosition() {
    return last().position();
  }

  private At last() {
    return known.get(known.size() - 1);
  }

  /**
   * Returns the configurations after the given position, in order. The result always includes the
   * newest.
   */
  List<Configuration> since(LogPosition earlier) {
    List<Configuration> newer =
        known.stream().filter(one -> one.index() > earlier.index()).map(At::configuration).toList();
    return newer.isEmpty() ? List.of(newest()) : newer;
  }

  /**
   * Returns the configuration in effect at this index, which must not precede the newest snapshot.
   */
  Configuration at(long index) {
    int i = known.size() - 1;
    while (i > 0 && known.get(i).index() > index) {
      i--;
    }
    return known.get(i).configuration();
  }

  void appended(List<LogEntry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      if (entry.kind() == LogEntry.Kind.CONFIGURATION) {
        known.add(new At(entry.position(), ConfigurationEntry.ofPayload(entry.payload())));
      }
    }
  }

  void truncatedFrom(long index) {
    while (last().index() >= index) {
      known.remove(known.size() - 1);
    }
  }

  /**
   * Adopts the configuration of a snapshot that replaces the log. The snapshot does not say at
   * which entry that configuration was appended, so the snapshot's own position is recorded. This
   * is done even if an entry of the old log has the same configuration, because that entry may
   * never have been committed. The only exception is the initial configuration, which keeps the
   * position {@code ZERO}.
   */
  void installed(LogPosition last, Configuration configuration) {
    At newest = last();
    boolean founding = newest.index() == 0 && newest.configuration().isSameAs(configuration);
    known.clear();
    known.add(new At(founding ? LogPosition.ZERO : last, configuration));
  }

  /** Drops the configurations that were superseded at or before this index. */
  void compactedTo(long index) {
    while (known.size() > 1 && known.get(1).index() <= index) {
      known.remove(0);
    }
  }
}
