package io.pekkoraft.log;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * An event that a member persists in its own Pekko Persistence journal. At startup, the member
 * replays these events to rebuild its log.
 */
@InternalApi
public sealed interface JournalEvent {

  /**
   * The first event of every journal, which names the member that owns the journal.
   *
   * @param group the group
   * @param node the member
   * @param nodeIncarnation the identity of the data directory with which the member was admitted
   * @param configuration the members with which the group was formed
   */
  record Founded(
      GroupIdentity group, NodeId node, long nodeIncarnation, Configuration configuration)
      implements JournalEvent {}

  /**
   * All changes since the previous batch. They apply in this order: snapshot, truncation, entries.
   *
   * @param hardState the whole {@link HardState}, not only its changes, so that the term and the
   *     vote can be read from the newest batch alone
   * @param snapshot a snapshot that was received from another member and replaces all earlier log
   *     entries, or null
   * @param truncateFrom the first index to remove before appending, or 0 to remove nothing
   * @param entries the consecutive entries to append
   */
  record LogBatch(
      HardState hardState,
      @Nullable SnapshotDescriptor snapshot,
      long truncateFrom,
      List<LogEntry> entries)
      implements JournalEvent {

    /**
     * Returns a copy whose entries are {@linkplain LogEntry#unloaded unloaded}, which means that
     * their commands are only in the journal.
     */
    public LogBatch unloaded() {
      return new LogBatch(
          hardState, snapshot, truncateFrom, entries.stream().map(LogEntry::unloaded).toList());
    }
  }
}
