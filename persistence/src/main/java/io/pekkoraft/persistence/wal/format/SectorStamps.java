package io.pekkoraft.persistence.wal.format;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes the unwritten sectors of a segment from the written ones. In a new segment,
 * unwritten sectors are zeros. A recycled segment reuses the file of an old segment, and still
 * contains the old data. So a table after its header has a checksum of each old sector. That
 * checksum is called the sector's <em>stamp</em> ({@code docs/internals/format.md}, "Stamps"). A
 * sector looks unwritten if it is all zeros or matches its stamp. Written sectors can look
 * unwritten by coincidence, so each batch header records how many of the batch's sectors look
 * unwritten.
 *
 * <p>The table is loaded lazily. Not thread-safe.
 */
public final class SectorStamps {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int STEP = 1 << 20;

  /** The table ends with the segment number and a checksum. */
  private static final int TRAILER_BYTES = 12;

  private final StorageFile file;
  private final long segment;
  private final int firstBatch;
  private final boolean recycled;
  private final CRC32C sectorCrc = new CRC32C();

  private boolean loaded;

  /** The stored table, or null if it is absent or corrupt. */
  private byte @Nullable [] table;

  /** The stamps of the file's current content, or null if they are unknown. */
  private byte @Nullable [] present;

  private SectorStamps(StorageFile file, long segment, int firstBatch, boolean recycled) {
    this.file = file;
    this.segment = segment;
    this.firstBatch = firstBatch;
    this.recycled = recycled;
  }

  /**
   * Returns the stamps of a segment. The segment header says whether the segment is recycled. If
   * the header is damaged, a valid stamp table is taken as proof that the segment is recycled.
   */
  public static SectorStamps of(StorageFile file, long segment) throws IOException {
    byte[] header = new byte[SegmentFormat.HEADER_BYTES];
    boolean whole = file.read(0, header, 0, header.length) == header.length;
    int behindTable = firstBatch(SegmentFormat.sizeOf(file));
    SectorStamps recycled = new SectorStamps(file, segment, behindTable, true);
    boolean known = whole && SegmentFormat.isIntact(header);
    if (known ? SegmentFormat.isRecycled(header) : recycled.areReadable()) {
      return recycled;
    }
    return new SectorStamps(file, segment, SegmentFormat.HEADER_BYTES, false);
  }

  /** Returns the offset of the first batch in a recycled segment of {@code size} bytes. */
  public static int firstBatch(long size) {
    long needed = size / SECTOR * Integer.BYTES + TRAILER_BYTES;
    return Math.toIntExact(SegmentFormat.HEADER_BYTES + (needed + SECTOR - 1) / SECTOR * SECTOR);
  }

  /**
   * Builds the stamp table for recycling a file.
   *
   * @param known the stamps that {@link #present} returned after the file's last write. If null,
   *     the stamps are computed by reading the whole file
   * @return the first sectors of the new segment: space for the header, followed by the table
   */
  public static byte[] stamp(StorageFile file, long segment, int size, byte @Nullable [] known)
      throws IOException {
    byte[] start = new byte[firstBatch(size)];
    if (known == null) {
      stampAll(file, size, start);
    } else {
      System.arraycopy(known, 0, start, SegmentFormat.HEADER_BYTES, known.length);
    }
    int trailer = start.length - TRAILER_BYTES;
    ByteFields.putLong(start, trailer, segment);
    int covered = start.length - Integer.BYTES - SegmentFormat.HEADER_BYTES;
    int crc = ByteFields.crc32c(start, SegmentFormat.HEADER_BYTES, covered);
    ByteFields.putInt(start, start.length - Integer.BYTES, crc);
    return start;
  }

  private static void stampAll(StorageFile file, int size, byte[] start) throws IOException {
    FileWindow window = new FileWindow(file, Math.min(STEP, size));
    for (int offset = start.length; offset < size; offset += SECTOR) {
      int at = window.load(offset, SECTOR);
      int stamp = ByteFields.crc32c(window.bytes(), at, SECTOR);
      ByteFields.putInt(start, SegmentFormat.HEADER_BYTES + offset / SECTOR * Integer.BYTES, stamp);
    }
  }

  /**
   * Starts to track the stamps of written sectors, so that the file can later be recycled without
   * being read. Must be called before the first write to the segment.
   */
  public void startTracking() throws IOException {
    byte[] stamps = recycled ? table() : null;
    present = stamps == null ? null : stamps.clone();
  }

  /** Stops tracking, because the file's content is unknown after a failed write. */
  public void stopTracking() {
    present = null;
  }

  /** Returns the stamps of the file's current content, or null if they were not tracked. */
  public byte @Nullable [] present() {
    return present;
  }

  private static int stampAt(int offset) {
    return offset / SECTOR * Integer.BYTES;
  }

  private int sum(byte[] bytes, int at) {
    sectorCrc.reset();
    sectorCrc.update(bytes, at, SECTOR);
    return (int) sectorCrc.getValue();
  }

  /** Returns the offset of the segment's first batch. */
  public int firstBatch() {
    return firstBatch;
  }

  /** Returns false if the segment is recycled and its stamp table is corrupt. */
  public boolean areReadable() throws IOException {
    return !recycled || table() != null;
  }

  public void requireReadable() throws IOException {
    if (!areReadable()) {
      throw damaged();
    }
  }

  public WalDamagedException damaged() {
    return new WalDamagedException(
        SegmentFormat.fileName(segment), SegmentFormat.HEADER_BYTES, "the stamps are not valid");
  }

  private byte @Nullable [] table() throws IOException {
    if (!loaded) {
      table = read();
      loaded = true;
    }
    return table;
  }

  private byte @Nullable [] read() throws IOException {
    byte[] bytes = new byte[firstBatch - SegmentFormat.HEADER_BYTES];
    int crcAt = bytes.length - Integer.BYTES;
    boolean valid =
        file.read(SegmentFormat.HEADER_BYTES, bytes, 0, bytes.length) == bytes.length
            && ByteFields.getLong(bytes, bytes.length - TRAILER_BYTES) == segment
            && ByteFields.getInt(bytes, crcAt) == ByteFields.crc32c(bytes, 0, crcAt);
    return valid ? bytes : null;
  }

  /**
   * Returns whether a sector, or the partial sector at the end of a file, looks unwritten.
   *
   * @param offset the sector's offset in the segment
   */
  public boolean isUnwritten(byte[] bytes, int at, int length, int offset) throws IOException {
    return ByteFields.allZero(bytes, at, at + length)
        || (length == SECTOR && matchesStamp(bytes, at, offset));
  }

  private boolean matchesStamp(byte[] bytes, int at, int offset) throws IOException {
    return recycled && isStamp(sum(bytes, at), offset);
  }

  private boolean isStamp(int sum, int offset) throws IOException {
    byte[] stamps = recycled && offset >= firstBatch ? table() : null;
    return stamps != null && sum == ByteFields.getInt(stamps, stampAt(offset));
  }

  /** Counts the sectors between {@code from} and {@code to} that are zeros. */
  public static int zeroSectors(byte[] bytes, int from, int to) {
    int count = 0;
    for (int at = from; at < to; at += SECTOR) {
      if (ByteFields.allZero(bytes, at, at + SECTOR)) {
        count++;
      }
    }
    return count;
  }

  /**
   * Counts the non-zero sectors that match their stamps. The first sector is at {@code offset} in
   * the segment.
   */
  public int stampedSectors(byte[] bytes, int from, int to, int offset) throws IOException {
    return stampedSectors(bytes, from, to, offset, null);
  }

  /**
   * Tracks the new stamps of sectors that are about to be written. Returns how many of the non-zero
   * sectors happen to match their old stamps.
   */
  int trackWrite(byte[] bytes, int from, int to, int offset) throws IOException {
    return stampedSectors(bytes, from, to, offset, present);
  }

  /**
   * @param sums receives the checksums of the sectors; may be null
   */
  private int stampedSectors(byte[] bytes, int from, int to, int offset, byte @Nullable [] sums)
      throws IOException {
    int count = 0;
    for (int at = from; recycled && at < to; at += SECTOR) {
      int place = offset + (at - from);
      int sum = sum(bytes, at);
      if (isStamp(sum, place) && !ByteFields.allZero(bytes, at, at + SECTOR)) {
        count++;
      }
      if (sums != null) {
        ByteFields.putInt(sums, stampAt(place), sum);
      }
    }
    return count;
  }

  /**
   * Returns whether a record in a damaged batch may contain stale data from before the file was
   * recycled. That is the case if a sector of the record still matches its stamp, or if the table
   * is corrupt.
   *
   * @param batchAt the index of the batch in {@code bytes}
   * @param batchOffset the offset of the batch in the segment
   */
  public boolean mayBeStale(byte[] bytes, int from, int to, int batchAt, int batchOffset)
      throws IOException {
    if (!recycled) {
      return false;
    }
    // The first sector is not stale, because it contains the valid batch header.
    int first = Math.max(1, (from - batchAt) / SECTOR);
    for (int at = batchAt + first * SECTOR; at < to; at += SECTOR) {
      if (table() == null || matchesStamp(bytes, at, batchOffset + (at - batchAt))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the checksum of a batch's body. Recycled segments use CRC-32 instead of CRC-32C. In
   * such a segment, a lost write leaves old application data in place, and the checksum has to
   * detect that. CRC-32C might not: an application may store blocks that end with their own
   * CRC-32C, and replacing such a block by another of the same length does not change the CRC-32C
   * of the body.
   */
  public int bodyChecksum(byte[] bytes, int from, int length) {
    if (!recycled) {
      return ByteFields.crc32c(bytes, from, length);
    }
    CRC32 crc = new CRC32();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
