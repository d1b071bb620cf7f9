package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EntityHead}s (the metadata of each persistence id) in the store, with a write-back LRU
 * cache. A changed head is written when it leaves the cache or at a {@link #flush}, so a busy
 * entity costs neither a read nor a write of its head for each event. The results of commands and
 * queries do not depend on which heads are cached.
 */
final class HeadTable {
  private final OrderedStore store;
  private final int capacity;
  private final Map<String, EntityHead> cached = new LinkedHashMap<>(16, 0.75f, true);

  HeadTable(OrderedStore store, int capacity) {
    this.store = store;
    this.capacity = capacity;
  }

  /**
   * Returns the id's head, or a new head whose fields are all 0 if the id has none. After changing
   * the head, call {@link #put}.
   */
  EntityHead get(String id) {
    EntityHead head = cached.get(id);
    return head == null ? read(store, id) : head;
  }

  @Nullable EntityHead copyIfCached(String id) {
    EntityHead head = cached.get(id);
    return head == null ? null : EntityHead.decode(head.encode());
  }

  static EntityHead read(StoreView store, String id) {
    byte[] stored = store.get(StoreKeys.head(id));
    return stored == null ? new EntityHead() : EntityHead.decode(stored);
  }

  void put(String id, EntityHead head) {
    head.dirty = true;
    cached.put(id, head);
    if (cached.size() > capacity) {
      Iterator<Map.Entry<String, EntityHead>> entries = cached.entrySet().iterator();
      Map.Entry<String, EntityHead> oldest = entries.next();
      write(oldest.getKey(), oldest.getValue());
      entries.remove();
    }
  }

  /** Like {@link #put}, but writes through to the store, so that scans see the head. */
  void putAndWrite(String id, EntityHead head) {
    put(id, head);
    write(id, head);
  }

  void remove(String id) {
    cached.remove(id);
    store.delete(StoreKeys.head(id));
  }

  void flush() {
    cached.forEach(this::write);
  }

  /** Drops the cache with its changes, because the store's contents are being replaced. */
  void discard() {
    cached.clear();
  }

  private void write(String id, EntityHead head) {
    if (head.dirty) {
      store.put(StoreKeys.head(id), head.encode());
      head.dirty = false;
    }
  }
}
