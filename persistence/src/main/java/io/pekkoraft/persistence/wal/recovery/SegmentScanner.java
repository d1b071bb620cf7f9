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
 * Walks through the batches of one segment, and answers questions about its bytes. A {@link Policy}
 * decides what follows from a defect: {@link SegmentVerifier} stops at the first damage, and {@link
 * SegmentSalvage} reads on.
 *
 * <p>Two facts tell a torn write from damage. A batch is written only after the one before it is
 * durable, so any valid header proves that everything before it was durable. And no sector of a
 * written batch looks unwritten ({@link SectorStamps}), except as many as its header counts, and
 * its last byte is never zero; so missing sectors in the last batch can be seen.
 *
 * <p>The file is read through a window, which any question may move. So each method loads the bytes
 * that it looks at, and an index into {@link #bytes} is valid only until the next call.
 */
public final class SegmentScanner {
  /** In place of an offset: there is no further batch. */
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

  /** Is told what the scanner finds, in the order of the file, and decides where it goes on. */
  interface Policy {
    /**
     * A usable header: it is intact, consistent, and names the place where it stands.
     *
     * @param end where the log ends with this batch
     * @param defect what is wrong with the body or the padding; null if nothing is
     * @return false if the batch is torn, so that the segment ends before it
     */
    boolean batch(BatchHeader header, LogEnd end, @Nullable String defect) throws IOException;

    /**
     * No usable header stands where the next batch would start.
     *
     * @return the offset at which to go on, or {@link #NONE} if the segment ends here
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

  /** Walks to the seal, to the end of the file, or to where the policy says that batches end. */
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

  /** The offset at which the scanned batches end. */
  int end() {
    return end;
  }

  boolean isSealed() {
    return sealed;
  }

  /** Whether the segment ends without a seal, and without room for one. */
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
    if (header == null || !header.standsAt(storeTag, segment, offset)) {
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
   * Says why an intact header at {@code offset} is not usable.
   *
   * @return null if there is no intact header, or only one from the file's former use
   */
  @Nullable String whyUnusable(int offset) throws IOException {
    BatchHeader header = intactHeader(offset);
    if (header == null) {
      return null;
    }
    if (header.standsAt(storeTag, segment, offset)) {
      return "the batch header contradicts itself";
    }
    if (isUnwritten(offset)) {
      return null;
    }
    requireSupported(offset);
    return "the batch belongs to another place or store";
  }

  /** Whether the header's sector was not written, or only its beginning was. */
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

  /** What is wrong with the body or the padding of the batch at {@code at}; null if nothing is. */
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

  /** Whether the body of a batch is as written, regardless of its padding. */
  boolean hasBody(BatchHeader header) throws IOException {
    int at = load(header);
    return hasBody(header, bytes(), at, stamps);
  }

  private static boolean hasBody(BatchHeader header, byte[] bytes, int at, SectorStamps stamps) {
    int body = at + BatchHeader.BYTES;
    return stamps.bodyChecksum(bytes, body, header.bodyLength()) == header.bodyCrc();
  }

  /** Whether sectors of a batch with a usable header were not written. */
  boolean isTorn(BatchHeader header) throws IOException {
    int at = load(header);
    byte[] bytes = bytes();
    int batchEnd = at + header.length();
    int zero = SectorStamps.zeroSectors(bytes, at + SECTOR, batchEnd);
    int stamped = stamps.stampedSectors(bytes, at + SECTOR, batchEnd, header.offset() + SECTOR);
    return zero > header.zeroSectors()
        || (stamped > header.stampedSectors() && header.stampedSectors() < BatchHeader.MANY)
        || bytes[batchEnd - 1] == 0;
  }

  /** Whether a batch was written to this segment. */
  public boolean hasBatch() throws IOException {
    return nextHeader(stamps.firstBatch()) != NONE;
  }

  /**
   * The offset of the first intact header from {@code from} on that names its place, or {@link
   * #NONE}. Even if it is not usable, it proves that everything before it was durable.
   */
  int nextHeader(int from) throws IOException {
    for (int offset = from; offset + SECTOR <= size; offset += SECTOR) {
      BatchHeader header = intactHeader(offset);
      if (header != null && header.standsAt(storeTag, segment, offset)) {
        return offset;
      }
    }
    return NONE;
  }

  /** The offset of the first usable header from {@code from} on, or {@link #NONE}. */
  int nextUsableHeader(int from) throws IOException {
    int offset = nextHeader(from);
    while (offset != NONE && usableHeader(offset) == null) {
      offset = nextHeader(offset + SECTOR);
    }
    return offset;
  }

  /** Where the last written sector ends; {@code from} if there is none from there on. */
  int endOfContent(int from) throws IOException {
    int found = from;
    for (int offset = from; offset < size; offset += SECTOR) {
      if (!isUnwritten(offset)) {
        found = (int) Math.min(offset + SECTOR, size);
      }
    }
    return found;
  }

  /** Whether the sector at {@code offset}, or the shorter last piece of the file, is unwritten. */
  private boolean isUnwritten(int offset) throws IOException {
    int length = (int) Math.min(SECTOR, size - offset);
    int at = window.load(offset, length);
    return at < 0 || stamps.isUnwritten(bytes(), at, length, offset);
  }
}
