package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.StoreView;
import io.pekkoraft.machine.SlowQueries;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A query with everything that its answer depends on. If the store is a captured (immutable) view,
 * any thread may answer the query.
 *
 * @param condition the partition's status, or null in state machine version 1
 * @param cachedHead a copy of the cached metadata for the queried persistence id, or null to read
 *     the metadata from the store
 * @param maxKeys the maximum number of keys to scan
 */
record BoundQuery(
    PageQuery query,
    StoreView store,
    long lastStamp,
    long lastEpoch,
    @Nullable PartitionCondition condition,
    @Nullable EntityHead cachedHead,
    int maxKeys)
    implements SlowQueries.Captured {
  /**
   * One second, expressed as a difference between two {@link Stamps stamps}. Writes that are this
   * recent are almost always still in memory.
   */
  private static final long RECENT_STAMPS = Stamps.of(1_000_000, 0);

  /**
   * Returns whether the query may read the disk. Live queries that have caught up count as fast, so
   * that they do not wait behind replays.
   */
  boolean isSlow() {
    if (query instanceof PageQuery.EventsOf ofId) {
      return cachedHead == null
          || Math.max(1, ofId.from()) <= Math.min(ofId.to(), cachedHead.highest);
    } else if (query instanceof PageQuery.EventsAfter events) {
      return isOld(events.window());
    } else if (query instanceof PageQuery.StatesAfter states) {
      return isOld(states.window());
    } else if (query instanceof PageQuery.IdsAfter ids) {
      return isOld(ids.window());
    }
    return !(query instanceof PageQuery.LastStamp
        || query instanceof PageQuery.LastEpoch
        || query instanceof PageQuery.Condition
        || query instanceof PageQuery.WritesAfter);
  }

  private boolean isOld(PageQuery.Window window) {
    return window.after() < Math.min(window.upTo(), lastStamp - RECENT_STAMPS);
  }

  @Override
  public byte[] answer() {
    StampScan scan = new StampScan(store, lastStamp, maxKeys);
    Predicate<byte[]> isDeleted =
        condition != null && condition.isRemoving() ? EventRemovals.listedIn(store) : key -> false;
    byte[] ofMigration = MigrationReads.answer(store, isDeleted, query);
    if (ofMigration != null) {
      return ofMigration;
    } else if (query instanceof PageQuery.EventsOf ofId) {
      return EventTable.eventsOf(
          store,
          cachedHead == null ? HeadTable.read(store, ofId.persistenceId()) : cachedHead,
          ofId);
    } else if (query instanceof PageQuery.EventsAfter after) {
      return EventTable.eventsAfter(store, scan, isDeleted, after);
    } else if (query instanceof PageQuery.IdsAfter after) {
      return EventTable.idsAfter(scan, after);
    } else if (query instanceof PageQuery.StatesAfter after) {
      return StateTable.statesAfter(store, scan, after);
    } else if (query instanceof PageQuery.StateOf ofId) {
      return StateTable.stateOf(store, ofId);
    } else if (query instanceof PageQuery.SnapshotOf ofId) {
      return EntitySnapshotTable.snapshotOf(store, maxKeys, ofId);
    } else if (query instanceof PageQuery.SnapshotTraces ofId) {
      return EntitySnapshotTable.tracesOf(store, ofId.persistenceId());
    } else if (query instanceof PageQuery.PartOf part) {
      return UploadTable.partOf(store, part);
    } else if (query instanceof PageQuery.IdsIn ids) {
      return new InventoryReads(store, isDeleted, maxKeys).ids(ids);
    } else if (query instanceof PageQuery.SizesIn sizes) {
      return new InventoryReads(store, isDeleted, maxKeys).sizes(sizes);
    } else if (query instanceof PageQuery.LastEvent last) {
      return new InventoryReads(store, isDeleted, maxKeys).lastEvent(last);
    } else if (query instanceof PageQuery.LastEpoch) {
      return new PageBuilder(0, 0).encode(lastEpoch);
    }
    PageBuilder page = new PageBuilder(0, 0);
    if (query instanceof PageQuery.Condition && condition != null) {
      condition.write(page.add());
    }
    return page.encode(lastStamp);
  }

  @Override
  public void close() {
    store.close();
  }
}
