package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.ByteFields;
import io.pekkoraft.persistence.wal.format.FileWindow;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.SectorStamps;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.UnsupportedWalVersionException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Scans the batches of one segment. A {@link Policy} handles defects: {@link SegmentVerifier} stops
 * at the first damage, and {@link SegmentSalvage} continues.
 *
 * <p>Two invariants distinguish a torn (partially written) batch from damage. First, a batch is
 * written only after its predecessor is durable, so a valid header proves that all earlier batches
 * were durable. Second, a sector that was never written can be detected. Such a sector holds zeros,
 * or old content that {@link SectorStamps} recognizes. A written sector can look the same by
 * coincidence, so the header states how many of the batch's sectors do. If more sectors look
 * unwritten, the batch is torn. It is also torn if its last byte is zero, because a complete batch
 * ends with a non-zero byte.
 *
 * <p>Any method may move the read window, so an index into {@link #bytes} is valid only until the
 * next call.
 */
public final class SegmentScanner {
  /** Returned instead of an offset if there is no further batch. */
  static final int NONE = -1;

  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int STEP = 1 << 20;

  private final long segment;
  private final long size;
  private final long storeTag;
  private final FileWindow window;
  private final SectorStamps stamps;
  private int end;
  private boolean sealed;

  /** Receives the scanner's findings in file order, and decides where the scan continues. */
  interface Policy {
    /**
     * Called for each usable header. A header is <em>usable</em> if it is intact and consistent,
     * and its recorded position matches its actual position.
     *
     * @param end the end of the log after this batch
     * @param defect a description of the problem with the body or padding, or null
     * @return false if the batch is torn, so that the segment ends before it
     */
    boolean batch(BatchHeader header, LogEnd end, @Nullable String defect) throws IOException;

    /**
     * Called if there is no usable header where the next batch should start.
     *
     * @return the offset at which to continue, or {@link #NONE} if the segment ends here
     */
    int noBatch(int offset) throws IOException;
  }

  public SegmentScanner(StorageFile file, long segment, long storeTag, ReadBuffer buffer)
      throws IOException {
    this.segment = segment;
    this.size = SegmentFormat.sizeOf(file);
    this.storeTag = storeTag;
    this.window = new FileWindow(file, (int) Math.min(STEP, size), buffer);
    this.stamps = SectorStamps.of(file, segment);
    this.end = stamps.firstBatch();
  }

  /**
   * Scans until the seal (the {@link BatchHeader#SEAL} batch that ends a segment) or the end of the
   * file, or until the policy stops the scan.
   */
  void scan(Policy policy) throws IOException {
    while (!sealed && end + SECTOR <= size) {
      BatchHeader header = usableHeader(end);
      if (header == null) {
        int next = policy.noBatch(end);
        if (next == NONE) {
          return;
        }
        end = next;
      } else if (offer(header, policy)) {
        sealed = header.kind() == BatchHeader.SEAL;
        end += header.length();
      } else {
        return;
      }
    }
  }

  private boolean offer(BatchHeader header, Policy policy) throws IOException {
    int at = load(header);
    LogEnd after =
        new LogEnd(
            segment,
            header.offset() + header.length(),
            BatchHeader.hash(bytes(), at),
            header.previous().batchNumber() + 1);
    return policy.batch(header, after, bodyDefect(header, bytes(), at, stamps));
  }

  /** Returns the offset at which the scanned batches end. */
  int end() {
    return end;
  }

  boolean isSealed() {
    return sealed;
  }

  /** Returns whether the segment has neither a seal nor room for one. */
  boolean isFull() {
    return !sealed && end + SECTOR > size;
  }

  long segment() {
    return segment;
  }

  SectorStamps stamps() {
    return stamps;
  }

  /** Loads a batch with a usable header, and returns where it starts in {@link #bytes}. */
  int load(BatchHeader header) throws IOException {
    return window.load(header.offset(), header.length());
  }

  byte[] bytes() {
    return window.bytes();
  }

  WalDamagedException damaged(long offset, String reason) {
    return new WalDamagedException(SegmentFormat.fileName(segment), offset, reason);
  }

  private @Nullable BatchHeader usableHeader(int offset) throws IOException {
    BatchHeader header = intactHeader(offset);
    if (header == null || !header.belongsAt(storeTag, segment, offset)) {
      return null;
    }
    requireSupported(offset);
    return header.isConsistent(size) ? header : null;
  }

  private @Nullable BatchHeader intactHeader(int offset) throws IOException {
    int at = window.load(offset, SECTOR);
    boolean intact = at >= 0 && BatchHeader.isIntact(bytes(), at);
    return intact ? BatchHeader.decode(bytes(), at) : null;
  }

  private void requireSupported(int offset) throws IOException {
    int at = window.load(offset, SECTOR);
    int version = BatchHeader.version(bytes(), at);
    if (!BatchHeader.isSupported(version)) {
      throw new UnsupportedWalVersionException(
          SegmentFormat.fileName(segment), offset, version, BatchHeader.VERSION);
    }
  }

  /**
   * Returns the reason why the intact header at {@code offset} is not usable. Returns null if no
   * intact header is there, or if the header is left over from before the file was recycled.
   */
  @Nullable String whyUnusable(int offset) throws IOException {
    BatchHeader header = intactHeader(offset);
    if (header == null) {
      return null;
    }
    if (header.belongsAt(storeTag, segment, offset)) {
      return "the batch header contradicts itself";
    }
    if (isUnwritten(offset)) {
      return null;
    }
    requireSupported(offset);
    return "the batch belongs to another place or store";
  }

  /** Returns whether the header's sector is unwritten or only partially written. */
  boolean isHeaderCutOff(int offset) throws IOException {
    if (isUnwritten(offset)) {
      return true;
    }
    int at = window.load(offset, SECTOR);
    byte[] sector = bytes();
    int written = BatchHeader.BYTES;
    while (written > 0 && sector[at + written - 1] == 0) {
      written--;
    }
    return written < BatchHeader.BYTES && ByteFields.allZero(sector, at + written, at + SECTOR);
  }

  /** Checks the body and padding of a batch. Returns a description of the problem, or null. */
  public static @Nullable String bodyDefect(
      BatchHeader header, byte[] bytes, int at, SectorStamps stamps) {
    if (!hasBody(header, bytes, at, stamps)) {
      return "the checksum of the batch is wrong";
    }
    int body = at + BatchHeader.BYTES;
    int last = at + header.length() - 1;
    if (bytes[last] != BatchHeader.BATCH_END
        || !ByteFields.allZero(bytes, body + header.bodyLength(), last)) {
      return "the padding of the batch is not as written";
    }
    return null;
  }

  /** Returns whether the body's checksum matches. Ignores the padding. */
  boolean hasBody(BatchHeader header) throws IOException {
    int at = load(header);
    return hasBody(header, bytes(), at, stamps);
  }

  private static boolean hasBody(BatchHeader header, byte[] bytes, int at, SectorStamps stamps) {
    int body = at + BatchHeader.BYTES;
    return stamps.bodyChecksum(bytes, body, header.bodyLength()) == header.bodyCrc();
  }

  /** Returns whether a batch with a usable header has unwritten sectors. */
  boolean isTorn(BatchHeader header) throws IOException {
    int at = load(header);
    byte[] bytes = bytes();
    int batchEnd = at + header.length();
    int zero = SectorStamps.zeroSectors(bytes, at + SECTOR, batchEnd);
    int stamped = stamps.stampedSectors(bytes, at + SECTOR, batchEnd, header.offset() + SECTOR);
    return zero > header.zeroSectors()
        || (stamped > header.stampedSectors()
            && header.stampedSectors() < BatchHeader.MAX_STAMPED_SECTORS)
        || bytes[batchEnd - 1] == 0;
  }

  public boolean hasBatch() throws IOException {
    return nextHeader(stamps.firstBatch()) != NONE;
  }

  /**
   * Returns the offset of the next intact header whose recorded position matches its actual
   * position, or {@link #NONE}. Even if such a header is inconsistent, it proves that all earlier
   * batches were durable.
   */
  int nextHeader(int from) throws IOException {
    for (int offset = from; offset + SECTOR <= size; offset += SECTOR) {
      BatchHeader header = intactHeader(offset);
      if (header != null && header.belongsAt(storeTag, segment, offset)) {
        return offset;
      }
    }
    return NONE;
  }

  /** Returns the offset of the next usable header, or {@link #NONE}. */
  int nextUsableHeader(int from) throws IOException {
    int offset = nextHeader(from);
    while (offset != NONE && usableHeader(offset) == null) {
      offset = nextHeader(offset + SECTOR);
    }
    return offset;
  }

  /**
   * Returns the end of the last written sector, or {@code from} if all later sectors are unwritten.
   */
  int endOfContent(int from) throws IOException {
    int found = from;
    for (int offset = from; offset < size; offset += SECTOR) {
      if (!isUnwritten(offset)) {
        found = (int) Math.min(offset + SECTOR, size);
      }
    }
    return found;
  }

  /**
   * Returns whether the sector at {@code offset} is unwritten. The file's last sector may be
   * partial.
   */
  private boolean isUnwritten(int offset) throws IOException {
    int length = (int) Math.min(SECTOR, size - offset);
    int at = window.load(offset, length);
    return at < 0 || stamps.isUnwritten(bytes(), at, length, offset);
  }
}
