package io.pekkoraft.machine;

import io.pekkoraft.log.ChainHash;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Compact storage for idempotency keys and their results. The {@link SessionTable} enforces the
 * limits.
 *
 * <p>Each key is stored in one immutable byte array, called a <em>row</em>. Rows are indexed by a
 * hash table and by a queue ordered by expiry. Buckets are sorted, so lookups stay fast despite
 * collisions. They are also copied on write, so any thread may look up a key. The table stores
 * whole keys and not digests, because digests could collide.
 */
final class KeyTable {
  /**
   * The maximum heap overhead of a row, in addition to its key and result: 16 bytes for the array's
   * header, 26 for the fields, 7 for padding, 15 in the hash table and 8 in the queue. The value
   * must not change, because it decides which commands are refused, and all members must decide
   * alike.
   */
  static final int ROW_BYTES = 72;

  // Offsets in a row. The key has the format of DataOutput.writeUTF, and is followed by the result.
  private static final int END = 0;
  private static final int INDEX = 8; // the log index, negated if the command is skipped
  private static final int COMMAND_HASH = 16;
  private static final int KEY_LENGTH = 24;
  private static final int KEY = 26;

  /** The size of a key's record in a snapshot, excluding the key itself and its result. */
  private static final int SESSION_FIELD_BYTES = 66;

  private static final int MIN_BUCKETS = 4;

  /**
   * The maximum number of buckets. Once it is reached, each bucket holds more rows instead, because
   * rehashing so many rows would stall the state machine.
   */
  private static final int MAX_BUCKETS = 16_384;

  private static final int GROWTH = 16;
  private static final int MAX_ROWS_PER_BUCKET = 64;
  private static final int MIN_ROWS_PER_BUCKET = 2;
  private static final byte[][] NO_ROWS = {};

  private static final Comparator<byte[]> BY_KEY =
      (one, other) -> Arrays.compare(one, KEY, resultAt(one), other, KEY, resultAt(other));
  private static final Comparator<byte[]> BY_END =
      Comparator.<byte[]>comparingLong(row -> field(row, END))
          .thenComparingLong(row -> field(row, INDEX));

  /**
   * The record of the first command that used a key.
   *
   * @param result null if the command is skipped
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record First(long index, long commandHash, byte @Nullable [] result) {}

  private volatile AtomicReferenceArray<byte[][]> buckets = emptyBuckets(MIN_BUCKETS);
  private PriorityQueue<byte[]> byEnd = new PriorityQueue<>(1, BY_END);

  /** The peak size of the current queue, whose backing array never shrinks. */
  private int peak;

  private long keyBytes;
  private long keyChars;
  private long resultBytes;

  int size() {
    return byEnd.size();
  }

  /** The sum of the keys' lengths as they are stored. */
  long keyBytes() {
    return keyBytes;
  }

  /** The sum of the keys' lengths as strings. */
  long keyChars() {
    return keyChars;
  }

  long resultBytes() {
    return resultBytes;
  }

  /** Returns the log time at which the next key expires, or {@link SessionTable#NEVER}. */
  long dueNanos() {
    return byEnd.isEmpty() ? SessionTable.NEVER : field(byEnd.element(), END);
  }

  /** Returns whether the key is stored. Thread-safe. */
  boolean contains(String key) {
    return rowOf(key) != null;
  }

  /** Returns null if the key is unknown. */
  @Nullable First find(String key) {
    byte[] row = rowOf(key);
    if (row == null) {
      return null;
    }
    long index = field(row, INDEX);
    return new First(
        Math.abs(index),
        field(row, COMMAND_HASH),
        index < 0 ? null : Arrays.copyOfRange(row, resultAt(row), row.length));
  }

  /** Adds a key, which must not be present yet. */
  void add(String key, long endNanos, First first) {
    byte[] row = row(key, endNanos, first);
    insert(buckets, row);
    byEnd.add(row);
    peak = Math.max(peak, size());
    count(row, 1);
    if (size() > buckets.length() * MAX_ROWS_PER_BUCKET && buckets.length() < MAX_BUCKETS) {
      rehash(buckets.length() * GROWTH);
    }
  }

  /** Removes the key that expires first. */
  void endFirst() {
    byte[] row = byEnd.remove();
    remove(buckets, row);
    count(row, -1);
    if (size() < peak - peak / 4) {
      byEnd = new PriorityQueue<>(byEnd);
      peak = size();
    }
    if (size() < buckets.length() * MIN_ROWS_PER_BUCKET && buckets.length() > MIN_BUCKETS) {
      rehash(buckets.length() / GROWTH);
    }
  }

  private void count(byte[] row, long sign) {
    int resultAt = resultAt(row);
    keyBytes += sign * (resultAt - KEY);
    resultBytes += sign * (row.length - resultAt);
    for (int at = KEY; at < resultAt; at++) {
      boolean continuesChar = (row[at] & 0xC0) == 0x80;
      keyChars += continuesChar ? 0 : sign;
    }
  }

  // --- the hash table

  private static AtomicReferenceArray<byte[][]> emptyBuckets(int count) {
    byte[][][] empty = new byte[count][][];
    Arrays.fill(empty, NO_ROWS);
    return new AtomicReferenceArray<>(empty);
  }

  private byte @Nullable [] rowOf(String key) {
    byte[] wanted = row(key, 0, new First(0, 0, null));
    AtomicReferenceArray<byte[][]> table = buckets;
    byte[][] bucket = table.get(slot(table, wanted));
    int at = Arrays.binarySearch(bucket, wanted, BY_KEY);
    return at < 0 ? null : bucket[at];
  }

  private void rehash(int count) {
    AtomicReferenceArray<byte[][]> next = emptyBuckets(count);
    byEnd.forEach(row -> insert(next, row));
    buckets = next;
  }

  private static int slot(AtomicReferenceArray<byte[][]> table, byte[] row) {
    return Math.floorMod(ChainHash.xxh64(row, KEY, resultAt(row) - KEY, 0), table.length());
  }

  private static void insert(AtomicReferenceArray<byte[][]> table, byte[] row) {
    int slot = slot(table, row);
    byte[][] bucket = table.get(slot);
    int at = -Arrays.binarySearch(bucket, row, BY_KEY) - 1;
    byte[][] longer = Arrays.copyOf(bucket, bucket.length + 1);
    System.arraycopy(bucket, at, longer, at + 1, bucket.length - at);
    longer[at] = row;
    table.set(slot, longer);
  }

  private static void remove(AtomicReferenceArray<byte[][]> table, byte[] row) {
    int slot = slot(table, row);
    byte[][] bucket = table.get(slot);
    int at = Arrays.binarySearch(bucket, row, BY_KEY);
    byte[][] shorter = bucket.length == 1 ? NO_ROWS : Arrays.copyOf(bucket, bucket.length - 1);
    System.arraycopy(bucket, at + 1, shorter, at, shorter.length - at);
    table.set(slot, shorter);
  }

  // --- rows

  private static byte[] row(String key, long endNanos, First first) {
    byte[] result = first.result();
    ByteArrayOutputStream row =
        new ByteArrayOutputStream(KEY + key.length() + (result == null ? 0 : result.length));
    try (DataOutputStream out = new DataOutputStream(row)) {
      out.writeLong(endNanos);
      out.writeLong(result == null ? -first.index() : first.index());
      out.writeLong(first.commandHash());
      out.writeUTF(key);
      if (result != null) {
        out.write(result);
      }
    } catch (IOException tooLong) {
      throw new UncheckedIOException(tooLong);
    }
    return row.toByteArray();
  }

  private static long field(byte[] row, int offset) {
    return ByteBuffer.wrap(row).getLong(offset);
  }

  private static int resultAt(byte[] row) {
    return KEY + ((row[KEY_LENGTH] & 0xFF) << 8 | (row[KEY_LENGTH + 1] & 0xFF));
  }

  // --- snapshots

  /**
   * Captures the current keys, so that any thread can write them to a snapshot later. Each key is
   * written as a session with one answer, a format that all releases can read.
   */
  SnapshotFileAccess.Content capture() {
    byte[][] rows = byEnd.toArray(NO_ROWS);
    return to -> {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to));
      for (byte[] row : rows) {
        write(row, out);
      }
      out.flush();
    };
  }

  private static void write(byte[] row, DataOutputStream out) throws IOException {
    long index = field(row, INDEX);
    int resultAt = resultAt(row);
    ByteBuffer fields = ByteBuffer.allocate(SESSION_FIELD_BYTES + resultAt - KEY);
    fields.putLong(Math.abs(index));
    fields.put(row, KEY_LENGTH, resultAt - KEY_LENGTH);
    fields.putLong(field(row, COMMAND_HASH));
    fields.putLong(0); // the time to live, unused because keys are never renewed
    fields.putLong(field(row, END));
    fields.putLong(1).putInt(1).putLong(1); // unacknowledged from 1; one answer, to command 1
    fields.putLong(Math.abs(index));
    fields.putInt(index < 0 ? -1 : row.length - resultAt);
    out.write(fields.array());
    out.write(row, resultAt, row.length - resultAt);
  }
}
