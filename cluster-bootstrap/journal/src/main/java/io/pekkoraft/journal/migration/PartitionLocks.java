package io.pekkoraft.journal.migration;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.PageQuery;
import java.util.ArrayList;
import java.util.List;

/**
 * Treats the {@link MigrationLock}s of all partitions as a single lock. The locks are changed in
 * partition order, so after an interrupted change the first partition's lock is the most recent.
 */
final class PartitionLocks {
  private static final String ACTION = "change the journal's lock";

  private final List<JournalClient> partitions;
  private final List<MigrationLock> locks = new ArrayList<>();

  PartitionLocks(List<JournalClient> partitions) {
    this.partitions = partitions;
  }

  /** Reads the locks, and releases any that a finished import has left behind. */
  MigrationLock read() {
    locks.clear();
    for (JournalClient partition : partitions) {
      var page = partition.read(new PageQuery.LockState(), MigrationLock::read);
      locks.add(Blocking.await("read the replicated journal", page).items().get(0));
    }
    MigrationLock first = locks.get(0);
    if (first.mode() == Mode.OPEN && first.generation() > 0 && mayHaveImportedItems()) {
      change(Mode.OPEN, "");
    }
    return locks.stream().filter(it -> it.mode() == Mode.IMPORT).findFirst().orElse(locks.get(0));
  }

  /** Changes the locks of all partitions, and returns the first partition's new lock. */
  MigrationLock change(Mode mode, String other) {
    for (int i = 0; i < partitions.size(); i++) {
      if (!tryChange(i, mode, other)) {
        // Release the locks taken so far in reverse order, so that a crash here leaves the same
        // state as a crash while locking.
        for (int taken = i - 1; taken >= 0 && !mayHaveImportedItems(); taken--) {
          var unused = tryChange(taken, Mode.OPEN, "");
        }
        throw OperatorException.refused(
            "the replicated journal has been used, by an application or by an import that has"
                + " finished. An import needs members that have started with empty data"
                + " directories.");
      }
    }
    return locks.get(0);
  }

  /** An import copies nothing until it has locked the last partition. */
  private boolean mayHaveImportedItems() {
    return locks.get(locks.size() - 1).mode() == Mode.IMPORT;
  }

  /**
   * Returns false if the partition refuses an import because an application or an earlier import
   * has already used the partition.
   */
  private boolean tryChange(int partition, Mode mode, String other) {
    long generation = locks.get(partition).generation();
    var changed =
        partitions
            .get(partition)
            .migrate(new MigrationOperation.ChangeLock(generation, mode, other));
    if (Blocking.await(
        ACTION, changed.handle((done, failure) -> failure != null && isConflict(failure)))) {
      return false;
    }
    Blocking.await(ACTION, changed);
    locks.set(partition, new MigrationLock(mode, generation + 1, 0, other));
    return true;
  }

  private static boolean isConflict(Throwable failure) {
    return Completions.cause(failure) instanceof JournalRequestException refusal
        && refusal.reason() == JournalRequestException.Reason.CONFLICT;
  }
}
