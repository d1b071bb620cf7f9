package io.pekkoraft.journal.store;

import org.jspecify.annotations.Nullable;

/**
 * Reads keys and values. Keys are compared as unsigned bytes, and a range whose start is not below
 * its end is empty. Arrays are not copied, so do not modify one that you have passed or received.
 * Failures are reported as {@link StoreException}.
 */
public interface StoreView extends AutoCloseable {

  /** Receives the entries of a scan. */
  @FunctionalInterface
  interface Visitor {
    /** Returns whether the scan should continue. */
    boolean visit(byte[] key, byte[] value);
  }

  /** Returns the value of a key, or null if there is none. */
  byte @Nullable [] get(byte[] key);

  /**
   * Visits the entries with {@code from <= key < to} in ascending order, until the visitor returns
   * false. The visitor may read and write the store; the scan does not see those writes.
   */
  void scan(byte[] from, byte[] to, Visitor visitor);

  /**
   * Scans like {@link #scan}, but gives up after skipping about {@code maxDeleted} tombstones. The
   * number of tombstones differs between members, so commands, which must be deterministic, may not
   * use this method. Only queries may.
   *
   * @return false if the scan gave up. The range may then have more entries after the last one
   *     visited
   */
  default boolean scanBounded(byte[] from, byte[] to, int maxDeleted, Visitor visitor) {
    scan(from, to, visitor);
    return true;
  }

  /** Visits the same range as {@link #scan} in descending order. */
  void scanBackward(byte[] from, byte[] to, Visitor visitor);

  /** Releases the resources. It may be called more than once, and throws nothing. */
  @Override
  void close();
}
