package io.pekkoraft.journal.store;

import org.jspecify.annotations.Nullable;
import org.rocksdb.LRUCache;

/**
 * RocksDB's block cache for several stores. The native cache exists only while at least one of the
 * stores is open. Thread-safe.
 */
public final class SharedCache {
  private final long bytes;
  private @Nullable LRUCache cache;
  private int users;

  /**
   * Creates no native cache yet, so RocksDB does not have to be on the class path until a store is
   * opened.
   */
  public SharedCache(long bytes) {
    this.bytes = bytes;
  }

  long bytes() {
    return bytes;
  }

  synchronized LRUCache acquire() {
    if (cache == null) {
      cache = new LRUCache(bytes, -1, false, 0.5);
    }
    users++;
    return cache;
  }

  synchronized void release() {
    if (--users == 0 && cache != null) {
      cache.close();
      cache = null;
    }
  }
}
