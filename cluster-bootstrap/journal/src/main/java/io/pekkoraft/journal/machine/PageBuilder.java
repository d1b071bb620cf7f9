package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalPage;

/**
 * Builds one page of a query's answer. A page has limits on its number of items and on its size.
 */
final class PageBuilder {
  /** A page is full once its items take at least this many bytes. */
  static final int BYTES = 256 << 10;

  /** The maximum number of items in a page. */
  static final int ITEMS = 2048;

  private final FieldOutput items = new FieldOutput(256);
  private final int max;
  private int count;

  /** The position at which the next page begins. */
  long next;

  /** Whether this page is the last one. */
  boolean atEnd = true;

  PageBuilder(int max, long next) {
    this.max = Math.min(max, ITEMS);
    this.next = next;
  }

  boolean isFull() {
    return count >= max || items.size() >= BYTES;
  }

  /** Begins an item, whose fields the caller writes. */
  FieldOutput add() {
    count++;
    return items;
  }

  /** Records that another page follows, and where it starts. */
  void continueAt(long position) {
    next = position;
    atEnd = false;
  }

  byte[] encode(long last) {
    return JournalPage.encode(count, items.toBytes(), next, atEnd, last);
  }
}
