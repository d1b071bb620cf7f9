package io.pekkoraft.journal.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.IdSize;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PageQuery.Table;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.protocol.SnapshotHeader;
import io.pekkoraft.journal.store.StoreView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers one query about what a partition holds: its ids, their sizes, or its last event. */
final class InventoryReads {
  /**
   * A key suffix that sorts after every sequence number and every text, since keys compare as
   * unsigned bytes.
   */
  private static final long ABOVE_ALL = -1;

  private final StoreView store;
  private final Predicate<byte[]> isDeletedEvent;

  /** How much more work this page may do. Reading one key, or one KiB of data, costs one unit. */
  private long budget;

  InventoryReads(StoreView store, Predicate<byte[]> isDeletedEvent, int maxKeys) {
    this.store = store;
    this.isDeletedEvent = isDeletedEvent;
    this.budget = maxKeys;
  }

  /**
   * Lists ids by seeking from one id to the next. Keys sort by the id's length first, so the ids
   * with a given prefix occupy a separate key range for each length.
   */
  byte[] ids(PageQuery.IdsIn query) {
    PageBuilder page = new PageBuilder(query.max(), 0);
    byte[] from = StoreKeys.numbered(StoreKeys.in(query.table(), query.afterId()), ABOVE_ALL);
    for (var entry = firstFrom(from); entry != null; entry = firstFrom(from)) {
      if (page.isFull() || budget <= 0) {
        page.continueAt(0);
        break;
      }
      String id = StoreKeys.nameOf(entry.getKey());
      byte[] ofId = StoreKeys.in(query.table(), id);
      if (id.startsWith(query.prefix())) {
        from = StoreKeys.numbered(ofId, ABOVE_ALL);
        new ScannedId(id, 0, isEmptied(query.table(), entry, from)).write(page.add());
        spend(entry.getValue().length);
      } else {
        byte[] ofLength = Arrays.copyOf(ofId, ofId.length - id.getBytes(UTF_8).length);
        byte[] range =
            new FieldOutput(64).putRaw(ofLength).putRaw(query.prefix().getBytes(UTF_8)).toBytes();
        from =
            Arrays.compareUnsigned(entry.getKey(), range) < 0
                ? range
                : StoreKeys.numbered(ofLength, ABOVE_ALL);
      }
    }
    return page.encode(0);
  }

  private Map.@Nullable Entry<byte[], byte[]> firstFrom(byte[] from) {
    List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
    store.scan(from, StoreKeys.endOfKind(from), (key, value) -> !found.add(Map.entry(key, value)));
    return found.isEmpty() ? null : found.get(0);
  }

  private boolean isEmptied(Table table, Map.Entry<byte[], byte[]> first, byte[] end) {
    if (!isDeleted(table, first.getKey(), first.getValue())) {
      return false;
    }
    List<Boolean> last = new ArrayList<>();
    store.scanBackward(
        first.getKey(), end, (key, value) -> !last.add(isDeleted(table, key, value)));
    return last.get(0);
  }

  private boolean isDeleted(Table table, byte[] key, byte[] value) {
    return switch (table) {
      case EVENTS -> isDeletedEvent.test(key);
      case STATES -> StateTable.Stored.decode(value).state().value() == null;
      case HEADS, SNAPSHOTS -> false;
    };
  }

  byte[] sizes(PageQuery.SizesIn query) {
    PageBuilder page = new PageBuilder(PageBuilder.ITEMS, 0);
    Map<String, IdSize> sizes = new LinkedHashMap<>();
    byte[] ofId = StoreKeys.in(query.table(), query.afterId());
    int[] answerBytes = {0};
    store.scan(
        StoreKeys.numbered(ofId, query.afterNumber() + 1),
        StoreKeys.endOfKind(ofId),
        (key, value) -> {
          if (budget <= 0 || answerBytes[0] >= PageBuilder.BYTES) {
            page.continueAt(0);
          } else {
            IdSize size = sizeOf(query.table(), key, value);
            answerBytes[0] +=
                sizes.containsKey(size.persistenceId()) ? 0 : key.length + 3 * Long.BYTES;
            sizes.merge(size.persistenceId(), size, IdSize::plus);
            spend(Math.max(value.length, size.bytes()));
          }
          return page.atEnd;
        });
    sizes.values().forEach(size -> size.write(page.add()));
    return page.encode(0);
  }

  private IdSize sizeOf(Table table, byte[] key, byte[] value) {
    String id = StoreKeys.nameOf(key);
    long number = table == Table.EVENTS || table == Table.SNAPSHOTS ? StoreKeys.numberOf(key) : 0;
    if (isDeleted(table, key, value)) {
      return new IdSize(id, number, 0, 0);
    }
    long bytes = (long) key.length + value.length;
    if (table == Table.SNAPSHOTS) {
      SnapshotHeader header = SnapshotHeader.read(new FieldInput(value));
      int last = header.parts() - 1; // all parts before the last have the same length
      bytes += last * partBytes(header, 0) + partBytes(header, last);
    }
    return new IdSize(id, number, 1, bytes);
  }

  private long partBytes(SnapshotHeader header, int part) {
    return StampScan.referenced(store, StoreKeys.part(header.blob(), part)).length;
  }

  byte[] lastEvent(PageQuery.LastEvent query) {
    PageBuilder page = new PageBuilder(1, 0);
    byte[] index = StoreKeys.eventIndex(query.selection().byTag(), query.selection().name());
    store.scanBackward(
        index,
        StoreKeys.numbered(index, query.upTo() + 1),
        (key, event) -> {
          long stamp = StoreKeys.numberOf(key);
          if (query.selection().includes(stamp) && !isDeletedEvent.test(event)) {
            page.add().putText(StoreKeys.nameOf(event)).putLong(stamp);
          } else if (--budget <= 0) {
            page.continueAt(stamp - 1);
          }
          return page.atEnd && !page.isFull();
        });
    return page.encode(0);
  }

  private void spend(long bytes) {
    budget -= 1 + bytes / 1024;
  }
}
