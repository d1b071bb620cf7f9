package io.pekkoraft.persistence.wal.format;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tells the unwritten sectors of a segment from the written ones. In a new segment they are zeros.
 * A recycled segment still holds the file's former content, so it keeps a checksum of each former
 * sector, the stamp, behind its header ({@code docs/format.md}, "Stamps"). A sector looks unwritten
 * if it is zeros or matches its stamp; a batch header counts the batch's sectors that happen to
 * look so.
 *
 * <p>Reads its table when it is first asked for. Not thread-safe.
 */
public final class SectorStamps {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int STEP = 1 << 20;

  /** Behind the stamps: the number of the segment, and the checksum of the table before it. */
  private static final int TRAILER_BYTES = 12;

  private final StorageFile file;
  private final long segment;
  private final int firstBatch;
  private final boolean recycled;
  private final CRC32C sectorCrc = new CRC32C();

  private boolean loaded;

  /** As in the file, or null if there is none or it is not as written. */
  private byte @Nullable [] table;

  /** The table as it would be made of what the file holds now; null if that is not known. */
  private byte @Nullable [] present;

  private SectorStamps(StorageFile file, long segment, int firstBatch, boolean recycled) {
    this.file = file;
    this.segment = segment;
    this.firstBatch = firstBatch;
    this.recycled = recycled;
  }

  /**
   * Those of a segment. Of which kind it is its header says; if that is damaged, whether there is a
   * table.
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

  /** Where the batches of a recycled segment of {@code size} bytes start. */
  public static int firstBatch(long size) {
    long needed = size / SECTOR * Integer.BYTES + TRAILER_BYTES;
    return Math.toIntExact(SegmentFormat.HEADER_BYTES + (needed + SECTOR - 1) / SECTOR * SECTOR);
  }

  /**
   * Stamps all that a file holds now, behind the place of the table.
   *
   * @param known what {@link #present} said when the last batch was written to it; if that is null
   *     the whole file is read
   * @return the first sectors of a segment: room for the header, and the table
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
   * Begins to keep up with what is written, so that the file need not be read to be stamped again.
   * Nothing may have been written to the segment yet.
   */
  public void follow() throws IOException {
    byte[] stamps = recycled ? table() : null;
    present = stamps == null ? null : stamps.clone();
  }

  /** Nobody knows what the file holds where a write has failed. */
  public void lose() {
    present = null;
  }

  /** The stamps of what the file holds now, if {@link #follow} was called and all is known. */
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

  /** Where the batches of the segment start. */
  public int firstBatch() {
    return firstBatch;
  }

  /** Whether unwritten sectors can be told: there need be no stamps, or they are as written. */
  public boolean areReadable() throws IOException {
    return !recycled || table() != null;
  }

  /**
   * @throws WalDamagedException if unwritten sectors cannot be told
   */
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
   * Whether a sector, or the last piece of a file, looks as if it was never written.
   *
   * @param offset where in the segment it stands
   */
  public boolean isUnwritten(byte[] bytes, int at, int length, int offset) throws IOException {
    return ByteFields.allZero(bytes, at, at + length)
        || (length == SECTOR && isAsStamped(bytes, at, offset));
  }

  private boolean isAsStamped(byte[] bytes, int at, int offset) throws IOException {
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

  /** Counts the other sectors that are as stamped; the first stands at {@code offset}. */
  public int stampedSectors(byte[] bytes, int from, int to, int offset) throws IOException {
    return stampedSectors(bytes, from, to, offset, null);
  }

  /** The same of sectors that are about to be written. */
  int writing(byte[] bytes, int from, int to, int offset) throws IOException {
    return stampedSectors(bytes, from, to, offset, present);
  }

  /**
   * @param sums where the checksums of the sectors go; null if nowhere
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
   * Whether any part of a record of a damaged batch may be of what the file held before, because
   * its sector is as stamped, or nobody knows.
   *
   * @param batchAt where in {@code bytes} the batch starts, which stands at {@code batchOffset}
   */
  public boolean mayBeOfFormerUse(byte[] bytes, int from, int to, int batchAt, int batchOffset)
      throws IOException {
    if (!recycled) {
      return false;
    }
    // The first sector is of this use, as the header in it is.
    int first = Math.max(1, (from - batchAt) / SECTOR);
    for (int at = batchAt + first * SECTOR; at < to; at += SECTOR) {
      if (table() == null || isAsStamped(bytes, at, batchOffset + (at - batchAt))) {
        return true;
      }
    }
    return false;
  }

  /**
   * The checksum of a batch's body. What a lost sector of a recycled segment shows instead is of
   * the same application: should its data carry a CRC-32C of its own, the two may be equal under
   * any checksum of that polynomial. So this one is of another.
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
