package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.JournalPage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The read position and the buffered items for one partition, in a query that merges several
 * partitions. Positions are stamps, which order all items of the journal.
 */
final class PartitionCursor<T> {
  /**
   * The maximum number of buffered pages. With only one page for each partition, the partitions
   * could not be read in parallel.
   */
  private static final int PAGES = 2;

  private final ToLongFunction<T> stampOf;
  private final Deque<Deque<T>> pages = new ArrayDeque<>();

  /** All items up to this stamp were read, and future items will have higher stamps. */
  long position;

  /** The partition's last stamp according to the first answer. */
  long firstLast;

  /** The partition's last stamp according to the latest answer. */
  long last;

  /**
   * Whether the partition has answered a read. If so, {@link #index} and {@link #epoch} come from
   * its latest answer.
   */
  boolean hasAnswer;

  long index;
  long epoch;

  PartitionCursor(long start, ToLongFunction<T> stampOf) {
    this.position = start;
    this.stampOf = stampOf;
  }

  void add(JournalPage<T> page) {
    if (!hasAnswer) {
      firstLast = page.last();
    }
    hasAnswer = true;
    position = page.next();
    last = page.last();
    index = page.index();
    epoch = page.epoch();
    if (!page.items().isEmpty()) {
      pages.add(new ArrayDeque<>(page.items()));
    }
  }

  boolean isFull() {
    return pages.size() >= PAGES;
  }

  /** Returns the stamp of the newest buffered item, or 0 if there is none. */
  long newest() {
    return pages.isEmpty() ? 0 : stampOf.applyAsLong(pages.getLast().getLast());
  }

  void moveUpTo(long stamp, List<T> target) {
    while (!pages.isEmpty() && stampOf.applyAsLong(pages.element().element()) <= stamp) {
      target.add(pages.element().remove());
      if (pages.element().isEmpty()) {
        pages.remove();
      }
    }
  }
}
