package io.pekkoraft.journal.store;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * The native handles of one scan. Only the creating thread may read from it, and only while the
 * database is open.
 */
final class RocksScan {
  static final int UNBOUNDED = 0;

  private final ReadOptions options = new ReadOptions();
  private final Slice lower;
  private final Slice upper;
  private final RocksIterator iterator;
  private final boolean backward;
  private boolean started;
  private boolean gaveUp;
  private final int maxDeleted;

  /**
   * RocksDB's thread-local counters, which are used to limit the number of tombstones that the
   * whole scan skips. RocksDB's own limit applies only to a single step of the iterator.
   */
  private @Nullable PerfContext counters;

  RocksScan(
      RocksDB rocks,
      @Nullable Snapshot snapshot,
      byte[] from,
      byte[] to,
      boolean backward,
      int maxDeleted) {
    this.maxDeleted = maxDeleted;
    if (maxDeleted != UNBOUNDED) {
      options.setMaxSkippableInternalKeys(maxDeleted);
      rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
      counters = rocks.getPerfContext();
      counters.reset();
    }
    this.backward = backward;
    lower = new Slice(from);
    upper = new Slice(Arrays.compareUnsigned(from, to) < 0 ? to : from);
    options.setIterateLowerBound(lower).setIterateUpperBound(upper);
    if (snapshot != null) {
      // A scan of the whole store bypasses the cache, because its blocks would evict all others.
      options.setSnapshot(snapshot).setFillCache(from.length > 0);
    }
    iterator = rocks.newIterator(options);
  }

  Map.@Nullable Entry<byte[], byte[]> next() throws RocksDBException {
    if (counters != null && counters.getInternalDeleteSkippedCount() > maxDeleted) {
      gaveUp = true;
      return null;
    }
    if (started && backward) {
      iterator.prev();
    } else if (started) {
      iterator.next();
    } else if (backward) {
      iterator.seekToLast();
    } else {
      iterator.seekToFirst();
    }
    started = true;
    if (iterator.isValid()) {
      return Map.entry(iterator.key(), iterator.value());
    }
    try {
      iterator.status(); // a checksum error must not look like the end of the range
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      gaveUp = counters != null && status != null && status.getCode() == Status.Code.Incomplete;
      if (!gaveUp) {
        throw e;
      }
    }
    return null;
  }

  boolean gaveUp() {
    return gaveUp;
  }

  void free() {
    iterator.close();
    options.close();
    lower.close();
    upper.close();
  }
}
