package io.pekkoraft.persistence.wal.format;

import java.util.Arrays;

/**
 * The header of a batch, which is a group of records that are flushed together ({@code
 * docs/internals/format.md}, "Batch"). The header records its own position, so a stale or misplaced
 * header is detected. It also records how far the log was durable before this batch. A batch is
 * written only after the previous one is flushed, so a valid header proves that all earlier batches
 * were durable.
 *
 * @param length the size of the whole batch, a multiple of {@link #SECTOR}
 * @param zeroSectors the number of all-zero sectors in the batch, not counting its first sector
 * @param stampedSectors the number of non-zero sectors whose new content happens to match their
 *     stamp, capped at {@link #MAX_STAMPED_SECTORS}. If a segment reuses an old file, a sector's
 *     stamp is the checksum of its old content (see {@link SectorStamps})
 */
public record BatchHeader(
    int kind,
    long storeTag,
    long segment,
    int offset,
    int length,
    int bodyLength,
    int records,
    int zeroSectors,
    int stampedSectors,
    int bodyCrc,
    LogEnd previous) {

  public static final int DATA = 1;

  /** An empty batch that an idle log writes to prove that the previous batch was durable. */
  public static final int MARK = 2;

  /** The last batch of a segment. It says that another segment follows. */
  public static final int SEAL = 3;

  /**
   * The first batch of each segment. It lists the segments that are still in use. For each
   * persistence id, it also lists the highest written and the highest deleted sequence number.
   */
  public static final int OPENING = 4;

  public static final int SECTOR = 512;
  public static final int BYTES = 80;
  public static final int VERSION = 3;

  /**
   * The format version of every batch that has no tagged events. Only tags need {@link #VERSION},
   * which older releases cannot read.
   */
  static final int DEFAULT_VERSION = 2;

  static final int OLDEST_VERSION = 1;
  public static final int MAGIC = 0x50525742; // "PRWB"

  /**
   * A header ends with this byte, and a batch ends with {@link #BATCH_END}. Neither is zero, so a
   * partial write can be detected.
   */
  public static final byte HEADER_END = 0x5A;

  public static final byte BATCH_END = (byte) 0xA5;

  /** The largest value of {@code stampedSectors}, which is stored in two bytes. */
  public static final int MAX_STAMPED_SECTORS = 0xFFFF;

  private static final int CRC_AT = 72;

  public static int batchLength(int bodyLength) {
    return Math.toIntExact(((long) BYTES + bodyLength + 1 + SECTOR - 1) / SECTOR * SECTOR);
  }

  /** Writes the header and returns its checksum. */
  int encode(int version, byte[] target, int at) {
    Arrays.fill(target, at, at + BYTES, (byte) 0);
    ByteFields.putInt(target, at, MAGIC);
    target[at + 4] = (byte) version;
    target[at + 5] = (byte) kind;
    ByteFields.putShort(target, at + 6, stampedSectors);
    ByteFields.putLong(target, at + 8, storeTag);
    ByteFields.putLong(target, at + 16, segment);
    ByteFields.putInt(target, at + 24, offset);
    ByteFields.putInt(target, at + 28, length);
    ByteFields.putInt(target, at + 32, bodyLength);
    ByteFields.putInt(target, at + 36, records);
    ByteFields.putInt(target, at + 40, zeroSectors);
    ByteFields.putInt(target, at + 44, bodyCrc);
    ByteFields.putLong(target, at + 48, previous.batchNumber() + 1);
    ByteFields.putLong(target, at + 56, previous.segment());
    ByteFields.putInt(target, at + 64, previous.offset());
    ByteFields.putInt(target, at + 68, previous.hash());
    int crc = ByteFields.crc32c(target, at, CRC_AT);
    ByteFields.putInt(target, at + CRC_AT, crc);
    target[at + BYTES - 1] = HEADER_END;
    return crc;
  }

  /** Returns whether the magic, checksum and end marker are valid. Does not check the fields. */
  public static boolean isIntact(byte[] source, int at) {
    return ByteFields.getInt(source, at) == MAGIC
        && ByteFields.getInt(source, at + CRC_AT) == ByteFields.crc32c(source, at, CRC_AT)
        && source[at + BYTES - 1] == HEADER_END
        && ByteFields.allZero(source, at + CRC_AT + 4, at + BYTES - 1);
  }

  public static int version(byte[] source, int at) {
    return source[at + 4] & 0xFF;
  }

  public static boolean isSupported(int version) {
    return version >= OLDEST_VERSION && version <= VERSION;
  }

  public static int hash(byte[] source, int at) {
    return ByteFields.getInt(source, at + CRC_AT);
  }

  public static BatchHeader decode(byte[] source, int at) {
    return new BatchHeader(
        source[at + 5],
        ByteFields.getLong(source, at + 8),
        ByteFields.getLong(source, at + 16),
        ByteFields.getInt(source, at + 24),
        ByteFields.getInt(source, at + 28),
        ByteFields.getInt(source, at + 32),
        ByteFields.getInt(source, at + 36),
        ByteFields.getInt(source, at + 40),
        ByteFields.getUnsignedShort(source, at + 6),
        ByteFields.getInt(source, at + 44),
        new LogEnd(
            ByteFields.getLong(source, at + 56),
            ByteFields.getInt(source, at + 64),
            ByteFields.getInt(source, at + 68),
            ByteFields.getLong(source, at + 48) - 1));
  }

  /** Returns whether the header was written for this store, segment and offset. */
  public boolean belongsAt(long expectedStoreTag, long expectedSegment, long expectedOffset) {
    return storeTag == expectedStoreTag && segment == expectedSegment && offset == expectedOffset;
  }

  /** Returns whether the kind and lengths are valid, and the batch fits into the segment. */
  public boolean isConsistent(long segmentSize) {
    return kind >= DATA
        && kind <= OPENING
        && bodyLength >= 0
        && length <= segmentSize - offset
        && length == batchLength(bodyLength);
  }
}
