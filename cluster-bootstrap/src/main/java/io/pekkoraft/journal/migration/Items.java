package io.pekkoraft.journal.migration;

import java.util.function.Consumer;

/** A sequence that can be read several times, and need not fit into the heap. */
interface Items {
  void forEach(Consumer<Item> receiver);
}
