package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;

/**
 * The durable storage of a member's log. Only the member's actor calls it, and no method blocks.
 * Results are reported to the {@link Listener} that the journal was opened with.
 */
public interface Journal {

  /**
   * Starts to write a batch. The next write must wait for {@link Listener#persisted}.
   *
   * @param ticket number of the batch, given back when it is durable
   */
  void write(long ticket, LogBatch batch);

  /**
   * Stores the descriptor of a snapshot whose file is already durable, and deletes the batches that
   * the snapshot fully covers. May be called while a write is in flight. If compaction fails, the
   * batches stay until the next call.
   */
  default void compact(SnapshotDescriptor snapshot) {
    compact(snapshot, snapshot.index() + 1);
  }

  /**
   * Compacts, but keeps the entries from {@code firstIndex} onwards, so that {@link #read} can
   * still return them. Recovery still starts from the snapshot.
   */
  default void compact(SnapshotDescriptor snapshot, long firstIndex) {
    compact(snapshot, firstIndex, KeptLog.NONE);
  }

  /**
   * Compacts, and also keeps older entries that unreachable members still need, as far as disk
   * space allows.
   */
  void compact(SnapshotDescriptor snapshot, long firstIndex, KeptLog kept);

  /**
   * Reads entries from {@code firstIndex} on, and passes them to {@link Listener#read}. The result
   * is limited to {@code maxBytes}, but always includes the first two entries if they exist.
   */
  void read(long firstIndex, long maxBytes);

  /**
   * Receives the journal's results. The journal's actor calls these methods, so implementations
   * should only send a message.
   */
  interface Listener {

    /**
     * Reports the end of recovery. This is the first callback, unless recovery has {@link #failed}.
     */
    void recovered(RecoveredLog log);

    /** Reports that the batch with this ticket and all earlier batches are durable. */
    void persisted(long ticket);

    /**
     * Reports that the snapshot's descriptor is durable. Only now may the files of older snapshots
     * be deleted, because a restart no longer needs them.
     */
    default void compacted(SnapshotDescriptor snapshot) {}

    /**
     * Delivers the result of {@link Journal#read}. May be called by any thread.
     *
     * @param entries consecutive entries from {@code firstIndex} on; empty if that entry was
     *     deleted
     */
    default void read(long firstIndex, List<LogEntry> entries) {}

    /**
     * Reports that the journal has failed permanently. Unacknowledged writes may or may not be
     * stored. No callback follows.
     */
    void failed(Throwable cause);
  }
}
