package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.store.OrderedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies well-formed commands to the tables of a partition. State machine version 1 is the
 * behaviour of release 0.3.0, and version 2 is that of 0.4.0 to 0.6.0. They must not change,
 * because old logs are replayed and old members run beside newer ones. This class contains all
 * branches between the versions.
 */
final class JournalChanges {
  /**
   * After a restore, the partition's clock jumps at least this far ahead of the time of day, so
   * that it passes the timestamps of the lost events. The jump is enough even if one node had a
   * wrong clock, because a single node cannot move the partition's clock this far ahead.
   */
  private static final long JUMP_MICROS = 2 * JournalLimits.LEAD_MICROS;

  final JournalCounters counters = new JournalCounters();
  final WrittenTopics topics = new WrittenTopics();
  final HeadTable heads;
  final EventRemovals removals;

  private final OrderedStore store;
  private final int deletionUnits;
  private final VoterReports reports = new VoterReports();
  private final GapTable gaps;
  private final EventTable events;
  private final UploadTable uploads;
  private final EntitySnapshotTable snapshots;
  private final StateTable states;
  private final MigrationWrites migration;
  private final FormerOwners formerOwners;
  private boolean isVersion2;
  private boolean isVersion3;

  JournalChanges(OrderedStore store, JournalMachine.Bounds bounds) {
    this.store = store;
    this.deletionUnits = bounds.deletionUnits();
    this.heads = new HeadTable(store, bounds.cachedHeads());
    this.removals = new EventRemovals(store);
    this.gaps = new GapTable(store);
    this.events =
        new EventTable(
            store, counters, heads, topics, removals, bounds.emptyHeads(), this::beforeOwnerEnds);
    this.uploads = new UploadTable(store, counters);
    this.snapshots = new EntitySnapshotTable(store, uploads);
    this.states = new StateTable(store, counters, topics);
    this.migration = new MigrationWrites(store, counters, heads, events, states);
    this.formerOwners = new FormerOwners(store);
  }

  void useVersion(int version) {
    isVersion2 = version >= 2;
    isVersion3 = version >= 3;
  }

  /**
   * Reads and checks a whole command.
   *
   * @throws IllegalArgumentException if it is malformed in the present version
   */
  JournalBatch decode(byte[] command) {
    JournalBatch batch = JournalBatch.decode(command);
    if (!isVersion2 && batch.operations().stream().anyMatch(it -> it.version() > 1)) {
      throw new IllegalArgumentException("an operation is unknown in version 1");
    }
    return batch;
  }

  List<OperationResult> apply(long index, JournalBatch batch) {
    topics.beginCommand(index);
    advanceClock(batch);
    uploads.removeAbandoned();
    DeletionBudget budget = new DeletionBudget(deletionUnits);
    List<OperationResult> results = new ArrayList<>(batch.operations().size());
    for (JournalOperation operation : batch.operations()) {
      OperationResult result = apply(batch, operation, budget);
      boolean tellsClock =
          isVersion2
              && result.code() == OperationResult.Code.DONE
              && operation.isAnsweredWithClock();
      results.add(tellsClock ? new OperationResult(result.code(), counters.micros) : result);
    }
    return results;
  }

  private void advanceClock(JournalBatch batch) {
    long now = reports.timeOf(batch);
    if (isVersion2) {
      gaps.noteEpoch(batch.epoch(), counters);
    }
    if (gaps.isOpen() && now != 0) {
      counters.jump(reports.timeForGap(batch), JUMP_MICROS);
      // A Close operation advances this partition's clock to the time of another partition. The
      // commands that were lost in the restore may have advanced the clock in the same way. So the
      // offset gap, which covers the offsets of the lost events, must extend to that time too.
      if (!batch.operations().isEmpty()
          && batch.operations().get(0) instanceof JournalOperation.Close close) {
        counters.close(close.micros());
      }
      gaps.close(counters.micros);
      counters.limitLead(counters.micros); // so advanceTo makes no second clock jump
    }
    counters.advanceTo(now, batch.epoch());
    if (isVersion2) {
      counters.limitLead(reports.passedMicros(batch));
    }
  }

  private OperationResult apply(
      JournalBatch batch, JournalOperation operation, DeletionBudget budget) {
    boolean isFull = reports.isFull(batch) && needsRoom(operation);
    if (operation instanceof MigrationOperation ofMigration) {
      return isFull ? OperationResult.FULL : migrate(batch, ofMigration);
    } else if (operation instanceof JournalOperation.Close close) {
      counters.close(close.micros());
      return OperationResult.DONE;
    } else if (operation instanceof JournalOperation.Report report) {
      gaps.noteEpoch(report.epoch(), counters);
      reports.add(report);
      return OperationResult.DONE;
    } else if (!migration.admits(batch.bootId())) {
      return MigrationWrites.LOCKED;
    } else if (operation instanceof JournalOperation.Append write) {
      return append(batch, write, isFull);
    } else if (operation instanceof JournalOperation.Open open) {
      return open(batch.bootId(), open);
    } else if (operation instanceof JournalOperation.DeleteEvents deletion) {
      if (isVersion2 && !deletion.asOwner() && deletion.to() == 0) {
        events.disown(deletion.persistenceId()); // an owner would block snapshot changes
      }
      return events.delete(batch, deletion, budget, isVersion2);
    } else if (operation instanceof JournalOperation.PutState put) {
      return states.put(batch, put, isFull);
    }
    return isFull
        ? OperationResult.FULL
        : changeSnapshots(batch, (JournalOperation.OfSnapshots) operation, budget);
  }

  /**
   * Returns whether a full journal rejects the operation. Projection offsets are exempt, because
   * handlers would otherwise receive the same events forever. Cluster Sharding's remembered
   * entities are exempt too, because an entity must be able to start in order to delete its data.
   */
  private static boolean needsRoom(JournalOperation operation) {
    return operation.addsData() && isOfApplication(operation);
  }

  /**
   * Returns whether the operation changes the application's data. A node stores its clock, the
   * owners of ids, projection offsets and the state of Cluster Sharding even if nobody uses it.
   */
  static boolean isOfApplication(JournalOperation operation) {
    String id = operation.persistenceId();
    return !(operation instanceof JournalOperation.Report
        || operation instanceof JournalOperation.Close
        || operation instanceof JournalOperation.Open
        || id.startsWith(JournalLimits.PROJECTION_TYPE + "|")
        || id.startsWith("/sharding/"));
  }

  private OperationResult migrate(JournalBatch batch, MigrationOperation operation) {
    long before = counters.micros;
    // An offset gap marks the offsets that the import makes invalid. Record it only for the first
    // imported item. An import that began in version 1 has stored items without recording a gap,
    // and a gap recorded now would wrongly include those items.
    Optional<OffsetGap.Cause> first =
        MigrationWrites.newOffsetsOf(operation)
            .filter(cause -> isVersion2 && !gaps.has(cause) && !migration.hasItems(cause));
    OperationResult result = migration.apply(batch, operation);
    if (result.equals(OperationResult.DONE)) {
      first.ifPresent(cause -> gaps.addImport(cause, before));
    }
    return result;
  }

  private OperationResult open(long bootId, JournalOperation.Open open) {
    EntityHead head = heads.get(open.persistenceId());
    if (isVersion3 && head.owner != bootId) {
      if (formerOwners.mayBeLateCopy(bootId, open.count())) {
        return WriteFences.fenced(head);
      }
      formerOwners.add(head);
    }
    return events.open(bootId, head, open, isVersion2 ? migration.generation() : -1);
  }

  private void beforeOwnerEnds(EntityHead head) {
    if (isVersion3) {
      formerOwners.add(head);
    }
  }

  private OperationResult append(
      JournalBatch batch, JournalOperation.Append write, boolean isFull) {
    EntityHead head = heads.get(write.persistenceId());
    OperationResult notStored = WriteFences.check(head, batch, write);
    if (notStored != null) {
      return notStored;
    } else if (isFull) {
      return OperationResult.FULL;
    }
    if (isVersion2 && !write.asOwner()) {
      beforeOwnerEnds(head);
      head.disown(); // fencing is off; an earlier owner would block this writer's snapshots
    } else if (isVersion3 && head.openCount != 0) {
      head.openGeneration = migration.generation(); // after an export, the events are still here
    }
    events.append(batch.bootId(), head, write);
    return OperationResult.DONE;
  }

  private OperationResult changeSnapshots(
      JournalBatch batch, JournalOperation.OfSnapshots change, DeletionBudget budget) {
    EntityHead head = heads.get(change.persistenceId());
    if (WriteFences.mayBeOutdated(head, batch)
        || (isVersion2
            && WriteFences.isDeposed(head, batch, change.count(), migration.generation()))) {
      return WriteFences.fenced(head);
    } else if (change instanceof JournalOperation.AddPart add) {
      return snapshots.addPart(batch.bootId(), add, isVersion2);
    } else if (change instanceof JournalOperation.SaveSnapshot save) {
      return snapshots.save(batch.bootId(), save);
    }
    var deletion = (JournalOperation.DeleteSnapshots) change;
    if (isVersion2 && deletion.criteria().equals(SnapshotCriteria.ALL)) {
      uploads.removeAllOf(deletion.persistenceId());
    }
    return snapshots.delete(
        batch.bootId(), deletion, isVersion2 ? DeletionBudget.unlimited() : budget);
  }

  /** Removes keys of deleted events, up to the budget of one command. */
  void removeSome() {
    removals.removePending(new DeletionBudget(deletionUnits));
  }

  /** Returns null in version 1. */
  @Nullable PartitionCondition condition() {
    return isVersion2
        ? new PartitionCondition(gaps.epoch(counters), !removals.isEmpty(), gaps.all())
        : null;
  }

  /** Writes the in-memory state to the store. */
  void flush() {
    heads.flush();
    counters.save(store);
    reports.save(store);
  }

  /** Reloads the in-memory state after the store's contents were replaced. */
  void reload() {
    heads.discard();
    topics.forget();
    counters.load(store);
    reports.load(store);
    gaps.reload();
    removals.reload();
    migration.reload();
  }
}
