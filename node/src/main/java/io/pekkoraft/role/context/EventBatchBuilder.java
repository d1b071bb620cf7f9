package io.pekkoraft.role.context;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects recorded events into one batch while the previous batch is being written. */
final class EventBatchBuilder {
  /**
   * Limits the size of a batch, so that copying it on the way to disk is cheap. A larger backlog is
   * split into several batches.
   */
  private static final long MAX_BYTES = 1024 * 1024;

  final long ticket;
  private final List<LogEntry> entries = new ArrayList<>();
  private HardState hardState;
  private @Nullable SnapshotDescriptor snapshot;
  private long truncateFrom;
  private long through;
  private long bytes;
  private boolean empty = true;

  EventBatchBuilder(long ticket, HardState hardState) {
    this.ticket = ticket;
    this.hardState = hardState;
  }

  /**
   * Returns whether the event can be added to this batch. A batch is replayed in a fixed order:
   * snapshot, truncation, entries. An event that must take effect after these, such as a later
   * snapshot, therefore starts a new batch.
   */
  boolean takes(RaftEvent event) {
    return empty
        || (event instanceof RaftEvent.EntriesAppended && bytes < MAX_BYTES)
        || event instanceof RaftEvent.LogTruncated
        || event instanceof RaftEvent.TermAdvanced
        || event instanceof RaftEvent.VoteCast
        || event instanceof RaftEvent.StickinessPromised
        || event instanceof RaftEvent.ReadmissionNeeded
        || event instanceof RaftEvent.StartKnown;
  }

  /**
   * @param after the hard state after the event
   */
  void add(RaftEvent event, HardState after) {
    empty = false;
    hardState = after;
    if (event instanceof RaftEvent.EntriesAppended appended) {
      for (LogEntry entry : appended.entries()) {
        entries.add(entry);
        through = entry.index();
        bytes += entry.payload().length;
      }
    } else if (event instanceof RaftEvent.LogTruncated truncated) {
      truncate(truncated.fromIndex());
    } else if (event instanceof RaftEvent.SnapshotInstalled installed) {
      snapshot = installed.snapshot();
      through = installed.snapshot().index();
    }
  }

  private void truncate(long from) {
    while (!entries.isEmpty() && entries.get(entries.size() - 1).index() >= from) {
      bytes -= entries.remove(entries.size() - 1).payload().length;
    }
    if (entries.isEmpty()) {
      truncateFrom = truncateFrom == 0 ? from : Math.min(truncateFrom, from);
    }
  }

  /**
   * Notes that the entries after {@code index} were removed from the log, although this batch still
   * writes them.
   */
  void removedAbove(long index) {
    through = Math.min(through, index);
  }

  /**
   * Returns the last index of the current log that this batch makes durable, or 0 if there is none.
   */
  long through() {
    return through;
  }

  LogBatch build() {
    return new LogBatch(hardState, snapshot, truncateFrom, entries);
  }
}
