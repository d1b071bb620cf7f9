package io.pekkoraft.persistence.wal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;

/**
 * Collects records into the bytes of one batch. A single thread reuses the builder for one batch
 * after another.
 */
public final class BatchBuilder {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int KEPT_BYTES = 8 << 20;

  private byte[] bytes = new byte[64 << 10];
  private int end = BatchHeader.BYTES;
  private int records;
  private int version = BatchHeader.DEFAULT_VERSION;

  public void reset() {
    if (bytes.length > KEPT_BYTES) {
      bytes = new byte[64 << 10];
    }
    end = BatchHeader.BYTES;
    records = 0;
    version = BatchHeader.DEFAULT_VERSION;
  }

  public boolean isEmpty() {
    return records == 0;
  }

  /** Returns the size of the batch in the segment, including padding. */
  public int length() {
    return BatchHeader.batchLength(end - BatchHeader.BYTES);
  }

  public byte[] bytes() {
    return bytes;
  }

  /** Adds an event and returns where it starts, in bytes from the start of the batch. */
  public int add(EventRecord event, int length) {
    int at = reserve(length);
    RecordFormat.encode(event, length, bytes, at);
    noteVersion(at);
    return at;
  }

  public void add(int type, byte[] id, long sequenceNr, long second) {
    int at = reserve(RecordFormat.encodedLength(id));
    RecordFormat.encode(type, id, sequenceNr, second, bytes, at);
  }

  /** Adds a record which says that a persistence id may have lost events. */
  public void addLost(String persistenceId) {
    add(RecordFormat.LOST, persistenceId.getBytes(UTF_8), 1, Long.MAX_VALUE);
  }

  /**
   * Adds an encoded event that is copied from another segment, and returns where it starts in the
   * batch.
   */
  public int addCopy(byte[] source, int from, int length) {
    int at = reserve(length);
    System.arraycopy(source, from, bytes, at, length);
    noteVersion(at);
    RecordFormat.markCopied(bytes, at, length);
    return at;
  }

  private void noteVersion(int at) {
    if (RecordFormat.hasTags(bytes, at)) {
      version = BatchHeader.VERSION;
    }
  }

  private int reserve(int length) {
    int at = end;
    // Reserve room for the padding too, so that finish() never has to grow the array.
    bytes = ByteFields.grow(bytes, Math.addExact(Math.addExact(at, length), SECTOR));
    end = at + length;
    records++;
    return at;
  }

  /**
   * Fills in the header and padding of the batch, which is to be written at the given segment and
   * offset. Returns where the log ends once the batch is written.
   */
  public LogEnd finish(
      int kind, long storeTag, long segment, SectorStamps stamps, int offset, LogEnd previous)
      throws IOException {
    int bodyLength = end - BatchHeader.BYTES;
    int length = length();
    Arrays.fill(bytes, end, length, (byte) 0);
    bytes[length - 1] = BatchHeader.BATCH_END;
    BatchHeader header =
        new BatchHeader(
            kind,
            storeTag,
            segment,
            offset,
            length,
            bodyLength,
            records,
            SectorStamps.zeroSectors(bytes, SECTOR, length),
            Math.min(
                BatchHeader.MAX_STAMPED_SECTORS,
                stamps.trackWrite(bytes, SECTOR, length, offset + SECTOR)),
            stamps.bodyChecksum(bytes, BatchHeader.BYTES, bodyLength),
            previous);
    int hash = header.encode(version, bytes, 0);
    stamps.trackWrite(bytes, 0, SECTOR, offset);
    return new LogEnd(segment, offset + length, hash, previous.batchNumber() + 1);
  }
}
