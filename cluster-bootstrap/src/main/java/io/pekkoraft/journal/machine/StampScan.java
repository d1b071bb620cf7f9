package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.StoreView;
import java.util.HexFormat;
import java.util.function.LongPredicate;

/** Answers a query from an index whose keys end with stamps. */
final class StampScan {
  /** Writes the item that an entry of the index refers to. */
  interface ItemWriter {
    void write(long stamp, byte[] reference, FieldOutput out);
  }

  /** Each item costs a lookup in the store, and writes wait meanwhile, so these pages are short. */
  private static final int ITEMS = 256;

  private final StoreView store;
  private final JournalCounters counters;
  private final int maxKeys;
  private int visited;

  /** A page looks at no more than {@code maxKeys} keys, however few of them are selected. */
  StampScan(StoreView store, JournalCounters counters, int maxKeys) {
    this.store = store;
    this.counters = counters;
    this.maxKeys = maxKeys;
  }

  byte[] page(byte[] prefix, PageQuery.Window window, LongPredicate selected, ItemWriter item) {
    long after = Math.max(0, window.after());
    long upTo = Math.min(window.upTo(), counters.lastStamp());
    PageBuilder page = new PageBuilder(Math.min(window.max(), ITEMS), Math.max(after, upTo));
    if (after < upTo) {
      visited = 0;
      store.scan(
          StoreKeys.numbered(prefix, after + 1),
          StoreKeys.numbered(prefix, upTo + 1),
          (key, reference) -> {
            long stamp = StoreKeys.numberOf(key);
            if (page.isFull() || ++visited > maxKeys) {
              page.continueAt(stamp - 1);
            } else if (selected.test(stamp)) {
              item.write(stamp, reference, page.add());
            }
            return page.atEnd;
          });
    }
    return page.encode(counters.lastStamp());
  }

  /** Returns the value that an index refers to. Its absence means that the store is damaged. */
  static byte[] referenced(StoreView store, byte[] key) {
    byte[] value = store.get(key);
    if (value == null) {
      throw new IllegalStateException(
          "The journal's store is damaged: it lacks the key " + HexFormat.of().formatHex(key));
    }
    return value;
  }
}
