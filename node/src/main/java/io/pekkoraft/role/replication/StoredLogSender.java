package io.pekkoraft.role.replication;

import io.pekkoraft.layout.SharedRun;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.state.RaftLog;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower the entries that the leader no longer has in memory. Each disk read fetches
 * enough entries for several append messages, which are sent as soon as the read completes.
 */
final class StoredLogSender {
  /** The size of one disk read, in append messages. */
  private static final int APPENDS_READ = 8;

  private final NodeContext node;
  private final LogCompaction compaction;
  private final Replication replication;

  StoredLogSender(NodeContext node, LogCompaction compaction, Replication replication) {
    this.node = node;
    this.compaction = compaction;
    this.replication = replication;
  }

  /**
   * Returns the first index to read for a follower that needs the entries after {@code previous}.
   * An append includes the term of the preceding entry, so that entry is read too if its term is
   * unknown.
   */
  long firstToRead(Progress progress, long previous) {
    return position(progress, previous) == null ? previous : previous + 1;
  }

  /**
   * Returns whether the log may be on disk from this index on. The leader keeps additional log on
   * disk for members that are absent for a long time, but does not send that part to a witness. A
   * snapshot is cheaper for a witness, because a witness receives it without the state.
   */
  boolean mayHaveLogFrom(Progress progress, long index) {
    return compaction.retention().hasLogFrom(index)
        || (!progress.isWitness() && compaction.absent().mayHaveLogFrom(index));
  }

  /**
   * Speeds up the search for the last matching entry when it lies in the part of the log that is
   * only on disk. The terms of those entries are not in memory, so stepping back would cost one
   * disk read per entry. The search instead jumps to an entry that the follower is known to have.
   */
  void skipConflict(Progress progress, long refusedIndex) {
    long shared = compaction.absent().sharedIndex();
    long next = Math.max(shared, progress.appliedIndex()) + 1;
    boolean isOneStep = progress.nextIndex() == refusedIndex;
    if (shared > 0
        && isOneStep
        && next < refusedIndex
        && !node.state().log().reaches(refusedIndex)) {
      progress.probeAt(next);
    }
  }

  /**
   * Starts a read, unless the same read is pending or too many appends to this follower are in
   * flight.
   */
  void read(Progress progress, long from) {
    if (progress.readFrom() != from && hasRoomForARead(progress)) {
      progress.readFrom(from);
      compaction.readLog(from, APPENDS_READ * (long) node.settings().maxAppendBytes());
    }
  }

  /** Returns the position of the entry, or null if its term has to be read from disk. */
  private @Nullable LogPosition position(Progress progress, long index) {
    RaftLog log = node.state().log();
    SnapshotDescriptor had = compaction.retention().of(progress.follower);
    if (log.reaches(index)) {
      return new LogPosition(log.termAt(index), index);
    }
    return had != null && had.index() == index ? had.position() : null;
  }

  /**
   * Returns whether the entries of one read could all be sent immediately. Any that could not be
   * sent would have to be read again.
   */
  private boolean hasRoomForARead(Progress progress) {
    return progress.maySend(Math.max(1, node.settings().maxInflightAppends() - APPENDS_READ));
  }

  /** Sends the entries that were read to the followers that are waiting for them. */
  void onLogRead(LogRead read) {
    List<LogEntry> entries = read.entries();
    boolean isGone = entries.isEmpty() && read.firstIndex() <= node.state().snapshotIndex();
    if (isGone) {
      compaction.retention().lacks(read.firstIndex());
      compaction.absent().lacks(read.firstIndex());
    }
    boolean isOfThisLog = !entries.isEmpty() && isOfThisLog(entries.get(entries.size() - 1));
    for (Progress progress : replication.followers()) {
      if (progress.readFrom() == read.firstIndex()) {
        progress.readFrom(0);
        if (isOfThisLog) {
          appendRead(progress, entries);
        }
        if (isOfThisLog || isGone) { // otherwise retry at the next heartbeat reply
          replication.send(progress);
        }
      }
    }
  }

  /**
   * Returns whether the entry is still part of the log. The read may have begun in an earlier term,
   * and the entry may have been replaced since.
   */
  private boolean isOfThisLog(LogEntry entry) {
    RaftLog log = node.state().log();
    return entry.index() < log.base().index() || log.holds(entry);
  }

  private void appendRead(Progress progress, List<LogEntry> entries) {
    LogPosition previous =
        Objects.requireNonNullElse(position(progress, progress.nextIndex() - 1), LogPosition.ZERO);
    int end =
        (int)
            Math.min(entries.size(), replication.sendLimit(progress) - entries.get(0).index() + 1);
    int at = 0;
    if (progress.nextIndex() == entries.get(0).index() + 1) {
      previous = entries.get(0).position();
      at = 1;
    }
    while (at < end
        && progress.nextIndex() == previous.index() + 1
        && progress.nextIndex() == entries.get(at).index()
        && progress.maySend(node.settings().maxInflightAppends())) {
      int next = endOfAppend(entries, at, end);
      EntrySlice slice =
          new EntrySlice(
              previous, entries.get(at).previousHash(), new SharedRun(entries.subList(at, next)));
      replication.append(progress, progress.isWitness() ? slice.forWitness() : slice);
      previous = entries.get(next - 1).position();
      at = next;
    }
  }

  /**
   * Returns the exclusive end of the entries that fit into one append. The first entry is always
   * included.
   */
  private int endOfAppend(List<LogEntry> entries, int first, int end) {
    int most = Math.min(end, first + node.settings().maxAppendEntries());
    long bytes = entries.get(first).payload().length;
    int next = first + 1;
    while (next < most) {
      bytes += entries.get(next).payload().length;
      if (bytes > node.settings().maxAppendBytes()) {
        break;
      }
      next++;
    }
    return next;
  }
}
