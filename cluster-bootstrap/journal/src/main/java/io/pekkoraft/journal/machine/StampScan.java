package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.StoreView;
import java.util.HexFormat;

/**
 * Answers a query from an index whose keys end with stamps. A stamp is the position of an event or
 * a state change in the journal.
 */
final class StampScan {
  /** Decides whether an entry of the index belongs on the page. */
  interface Selector {
    boolean test(long stamp, byte[] reference);
  }

  /** Writes the item that an entry of the index refers to. */
  interface ItemWriter {
    void write(long stamp, byte[] reference, FieldOutput out);
  }

  /**
   * The maximum page size. It is small because each item costs a store lookup, which can delay
   * writes.
   */
  private static final int ITEMS = 256;

  private final StoreView store;
  private final long lastStamp;
  private final int maxKeys;
  private int visited;

  /** The stamp up to which the index has been scanned so far. */
  private long reached;

  /**
   * Creates the scan for one page. It visits at most {@code maxKeys} keys, even if few of them
   * match, and also stops after about that many tombstones (markers of deleted keys).
   */
  StampScan(StoreView store, long lastStamp, int maxKeys) {
    this.store = store;
    this.lastStamp = lastStamp;
    this.maxKeys = maxKeys;
  }

  byte[] page(byte[] prefix, PageQuery.Window window, Selector selected, ItemWriter item) {
    reached = Math.max(0, window.after());
    long upTo = Math.min(window.upTo(), lastStamp);
    PageBuilder page = new PageBuilder(Math.min(window.max(), ITEMS), Math.max(reached, upTo));
    StoreView.Visitor visitor =
        (key, reference) -> {
          long stamp = StoreKeys.numberOf(key);
          if (page.isFull() || ++visited > maxKeys) {
            page.continueAt(stamp - 1);
          } else if (selected.test(stamp, reference)) {
            item.write(stamp, reference, page.add());
          }
          reached = stamp;
          return page.atEnd;
        };
    if (reached < upTo && !scanTo(prefix, upTo, maxKeys, visitor)) {
      // The scan hit the tombstone limit, but the store does not report at which key. To find out
      // how far the page can advance, scan a series of stamp ranges that double in width. The first
      // range has no tombstone limit, which guarantees progress.
      long start = reached;
      while (visited == 0 && page.atEnd && reached < upTo) {
        long width = Math.min(Math.max(maxKeys, reached - start), upTo - reached);
        if (!scanTo(
            prefix, reached + width, reached == start ? Integer.MAX_VALUE : maxKeys, visitor)) {
          break;
        }
      }
      if (page.atEnd && reached < upTo) {
        page.continueAt(reached);
      }
    }
    return page.encode(lastStamp);
  }

  private boolean scanTo(byte[] prefix, long last, int maxDeleted, StoreView.Visitor visitor) {
    boolean ended =
        store.scanBounded(
            StoreKeys.numbered(prefix, reached + 1),
            StoreKeys.numbered(prefix, last + 1),
            maxDeleted,
            visitor);
    if (ended) {
      reached = last;
    }
    return ended;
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
