package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.store.StoreView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers the queries of an import or an export, and refuses the application's queries during an
 * import.
 */
final class MigrationReads {
  private MigrationReads() {}

  static MigrationLock lock(StoreView store) {
    byte[] value = store.get(StoreKeys.MIGRATION);
    return value == null ? MigrationLock.INITIAL : MigrationLock.read(new FieldInput(value));
  }

  /**
   * Answers a migration query, or returns null for an ordinary query that is allowed. Snapshots can
   * be loaded during an import, because the import reads them back to verify them. An entity still
   * cannot recover, because its request for events is rejected.
   */
  static byte @Nullable [] answer(StoreView store, Predicate<byte[]> isDeleted, PageQuery query) {
    if (query instanceof PageQuery.Scan scan) {
      return scan(store, isDeleted, scan);
    } else if (query instanceof PageQuery.LockState) {
      PageBuilder page = new PageBuilder(1, 0);
      lock(store).write(page.add());
      return page.encode(0);
    }
    boolean isHarmless =
        query instanceof PageQuery.SnapshotOf
            || query instanceof PageQuery.PartOf
            || query instanceof PageQuery.LastStamp
            || query instanceof PageQuery.LastEpoch
            || query instanceof PageQuery.Condition;
    if (!isHarmless && lock(store).mode() == MigrationLock.Mode.IMPORT) {
      throw new IllegalArgumentException(
          "an import has not finished. Start the application after it has finished");
    }
    return null;
  }

  private static byte[] scan(StoreView store, Predicate<byte[]> isDeleted, PageQuery.Scan scan) {
    byte[] prefix = StoreKeys.in(scan.table(), scan.afterId());
    PageBuilder page = new PageBuilder(PageBuilder.ITEMS, 0);
    store.scan(
        StoreKeys.numbered(prefix, scan.afterNumber() + 1),
        StoreKeys.endOfKind(prefix),
        (key, value) -> {
          if (page.isFull()) {
            page.continueAt(0);
          } else if (scan.table() != PageQuery.Table.EVENTS || !isDeleted.test(key)) {
            writeItem(store, isDeleted, scan.table(), key, value, page.add());
          }
          return page.atEnd;
        });
    return page.encode(0);
  }

  private static void writeItem(
      StoreView store,
      Predicate<byte[]> isDeleted,
      PageQuery.Table table,
      byte[] key,
      byte[] value,
      FieldOutput out) {
    String id = StoreKeys.nameOf(key);
    switch (table) {
      case EVENTS -> out.putText(id).putRaw(value);
      case SNAPSHOTS -> new ScannedId(id, StoreKeys.numberOf(key), false).write(out);
      case STATES -> StateTable.Stored.decode(value).state().write(out);
      case HEADS -> {
        long highest = EntityHead.decode(value).highest;
        byte[] last = StoreKeys.numbered(StoreKeys.events(id), highest);
        boolean isGone = highest > 0 && (store.get(last) == null || isDeleted.test(last));
        new ScannedId(id, highest, isGone).write(out);
      }
    }
  }
}
