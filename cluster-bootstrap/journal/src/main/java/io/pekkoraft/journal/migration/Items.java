package io.pekkoraft.journal.migration;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A sequence that can be read several times, and need not fit into the heap. */
interface Items {
  void forEach(Consumer<Item> receiver);

  /** Returns the items from the index {@code from} up to, but not including, {@code to}. */
  default Items range(long from, long to) {
    return receiver -> {
      AtomicLong next = new AtomicLong();
      forEach(item -> {
        long index = next.getAndIncrement();
        if (index >= from && index < to) {
          receiver.accept(item);
        }
      });
    };
  }
}
