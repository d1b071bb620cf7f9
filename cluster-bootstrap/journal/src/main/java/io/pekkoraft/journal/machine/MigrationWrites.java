package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.store.OrderedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the {@link MigrationLock}, and applies the operations of an import. */
final class MigrationWrites {
  static final OperationResult LOCKED = new OperationResult(OperationResult.Code.LOCKED, 0);

  private final OrderedStore store;
  private final JournalCounters counters;
  private final HeadTable heads;
  private final EventTable events;
  private final StateTable states;
  private MigrationLock lock = MigrationLock.INITIAL;

  MigrationWrites(
      OrderedStore store,
      JournalCounters counters,
      HeadTable heads,
      EventTable events,
      StateTable states) {
    this.store = store;
    this.counters = counters;
    this.heads = heads;
    this.events = events;
    this.states = states;
  }

  void reload() {
    lock = MigrationReads.lock(store);
  }

  long generation() {
    return lock.generation();
  }

  /**
   * Returns the kind of item, events or durable states, to which the operation gives new offsets,
   * or empty if it assigns none. When items get new offsets, an {@link OffsetGap} must be recorded,
   * so that queries reject the old offsets from the source journal.
   */
  static Optional<OffsetGap.Cause> newOffsetsOf(MigrationOperation operation) {
    if (operation instanceof MigrationOperation.ImportEvents imported
        && imported.events().stream().allMatch(event -> event.stamp() == 0)) {
      return Optional.of(OffsetGap.Cause.IMPORTED_EVENTS);
    }
    return operation instanceof MigrationOperation.ImportState imported
            && imported.state().stamp() == 0
        ? Optional.of(OffsetGap.Cause.IMPORTED_STATES)
        : Optional.empty();
  }

  /**
   * Returns whether the lock lets a client use ordinary (non-migration) operations. The importing
   * client may use them, because it needs them to save snapshots.
   */
  boolean admits(long bootId) {
    return lock.mode() == Mode.OPEN || isImporting(bootId);
  }

  private boolean isImporting(long bootId) {
    return lock.mode() == Mode.IMPORT && lock.holder() == bootId;
  }

  OperationResult apply(JournalBatch batch, MigrationOperation operation) {
    if (operation instanceof MigrationOperation.ChangeLock change) {
      return changeLock(batch, change);
    } else if (!isImporting(batch.bootId())) {
      return LOCKED;
    } else if (operation instanceof MigrationOperation.ImportEvents imported) {
      imported.events().forEach(events::importEvent);
    } else if (operation instanceof MigrationOperation.ImportHighest imported) {
      events.importHighest(imported.persistenceId(), imported.highest());
    } else {
      states.importState(((MigrationOperation.ImportState) operation).state());
    }
    return OperationResult.DONE;
  }

  private OperationResult changeLock(JournalBatch batch, MigrationOperation.ChangeLock change) {
    MigrationLock next =
        new MigrationLock(change.mode(), change.generation() + 1, batch.bootId(), change.other());
    if (change.generation() != lock.generation()) {
      return next.equals(lock) ? OperationResult.DONE : LOCKED;
    }
    // If an earlier command has advanced the partition's clock, a running query may already be
    // past the offsets of the imported items, and would miss those items.
    boolean hasMoved = batch.micros() == 0 && counters.micros > 0;
    if (next.mode() == Mode.IMPORT && lock.mode() != Mode.IMPORT && (hasMoved || wasUsed())) {
      return new OperationResult(OperationResult.Code.CONFLICT, 0);
    }
    heads.flush(); // scans read the heads from the store
    FieldOutput out = new FieldOutput(128);
    next.write(out);
    store.put(StoreKeys.MIGRATION, out.toBytes());
    lock = next;
    return OperationResult.DONE;
  }

  /**
   * Returns whether any entity has written or recovered. A recovery counts too, because an entity
   * that has recovered before the import would keep its empty state afterwards.
   */
  private boolean wasUsed() {
    return counters.emptyOpens > 0
        || counters.blobs > 0
        || hasKeyFrom(StoreKeys.IDS)
        || hasKeyFrom(StoreKeys.state(""));
  }

  /** Returns whether the store has any events or any durable states, depending on {@code kind}. */
  boolean hasItems(OffsetGap.Cause kind) {
    return hasKeyFrom(
        kind == OffsetGap.Cause.IMPORTED_EVENTS ? StoreKeys.events("") : StoreKeys.state(""));
  }

  private boolean hasKeyFrom(byte[] first) {
    List<byte[]> found = new ArrayList<>();
    store.scan(first, StoreKeys.endOfKind(first), (key, value) -> !found.add(key));
    return !found.isEmpty();
  }
}
