package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.JournalPage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToLongFunction;

/** How far a merged query has read one partition, and the items that it has not emitted yet. */
final class PartitionCursor<T> {
  /** With room for only one page, the partitions would be read one after the other. */
  private static final int PAGES = 2;

  private final ToLongFunction<T> stampOf;
  private final Deque<Deque<T>> pages = new ArrayDeque<>();

  /** All items up to this stamp were read, and the partition will store no further one. */
  long position;

  /** The last stamp of the partition, in its first answer and in its latest one. */
  long firstLast;

  long last;

  /** These describe the latest answer. */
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

  /** Returns the stamp of the newest item that waits here, or 0 if there is none. */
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
