package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The strict policy for a {@link SegmentScanner}. If the last batch is torn (partially written), it
 * was never acknowledged, so the segment ends before it. Any other defect causes a {@link
 * WalDamagedException}.
 */
public final class SegmentVerifier implements SegmentScanner.Policy {
  private final SegmentScanner scanner;
  private final BatchVisitor visitor;

  /**
   * The end of the last intact batch. It starts as the end of the previous segment, or as null if
   * that segment was deleted.
   */
  private @Nullable LogEnd end;

  private int dirtyEnd;

  /**
   * The end of a segment's intact batches.
   *
   * @param dirtyEnd where the remains of a torn batch end; {@code offset} if there are none
   * @param full whether the segment lacks its final {@link BatchHeader#SEAL} batch and has no room
   *     left for one
   */
  public record Tail(LogEnd end, int offset, int dirtyEnd, boolean sealed, boolean full) {
    boolean torn() {
      return dirtyEnd > offset;
    }
  }

  /** Receives the batches of a segment in order. */
  public interface BatchVisitor {
    /** Visits an intact batch, whose verified records are in the given range of the array. */
    void visit(BatchHeader header, byte[] bytes, int from, int to);
  }

  private SegmentVerifier(SegmentScanner scanner, @Nullable LogEnd previous, BatchVisitor visitor) {
    this.scanner = scanner;
    this.end = previous;
    this.visitor = visitor;
  }

  /**
   * Verifies and visits all batches of a segment.
   *
   * @param previous the end of the previous segment, or null if that one is gone
   */
  public static Tail verify(SegmentScanner scanner, @Nullable LogEnd previous, BatchVisitor visitor)
      throws IOException {
    SegmentVerifier verifier = new SegmentVerifier(scanner, previous, visitor);
    scanner.scan(verifier);
    return new Tail(
        verifier.end == null ? LogEnd.NONE : verifier.end,
        scanner.end(),
        Math.max(scanner.end(), verifier.dirtyEnd),
        scanner.isSealed(),
        scanner.isFull());
  }

  @Override
  public boolean batch(BatchHeader header, LogEnd after, @Nullable String defect)
      throws IOException {
    requireInOrder(header);
    if (defect != null) {
      scanner.stamps().requireReadable();
      if (!scanner.isTorn(header)) {
        throw scanner.damaged(header.offset(), defect + ", though all of it was written");
      }
      endAt(header.offset(), defect);
      return false;
    }
    int body = scanner.load(header) + BatchHeader.BYTES;
    requireRecords(header, scanner.bytes(), body);
    visitor.visit(header, scanner.bytes(), body, body + header.bodyLength());
    end = after;
    return true;
  }

  /** A missing header means the end of the log, a torn batch, or damage. */
  @Override
  public int noBatch(int offset) throws IOException {
    String unusable = scanner.whyUnusable(offset);
    if (unusable != null) {
      throw scanner.damaged(offset, unusable);
    }
    scanner.stamps().requireReadable();
    if (!scanner.isHeaderCutOff(offset)) {
      throw scanner.damaged(offset, "the batch header is not as written");
    }
    endAt(offset, "the batch header is missing");
    return SegmentScanner.NONE;
  }

  private void requireInOrder(BatchHeader header) {
    int offset = header.offset();
    boolean firstOfSegment = offset == scanner.stamps().firstBatch();
    if (firstOfSegment != (header.kind() == BatchHeader.OPENING)) {
      throw scanner.damaged(
          offset, "a batch of kind " + header.kind() + " is not valid at this position");
    }
    LogEnd previous = header.previous();
    boolean follows = end == null ? previous.segment() < scanner.segment() : previous.equals(end);
    if (!follows) {
      throw scanner.damaged(offset, "the batch does not follow the one before it");
    }
  }

  private void requireRecords(BatchHeader header, byte[] bytes, int body) {
    int to = body + header.bodyLength();
    int records = 0;
    for (int at = body; at < to; at += RecordFormat.length(bytes, at)) {
      String defect = RecordFormat.defect(bytes, at, to);
      if (defect != null) {
        throw scanner.damaged(header.offset() + BatchHeader.BYTES + (at - body), defect);
      }
      records++;
    }
    if (records != header.records()) {
      throw scanner.damaged(
          header.offset(), "the batch has " + records + " records, not as stated");
    }
  }

  /**
   * Ends the segment before an incomplete batch. If a later batch exists, the incomplete one must
   * once have been durable, so this method reports damage instead.
   */
  private void endAt(int offset, String defect) throws IOException {
    int later = scanner.nextHeader(offset + BatchHeader.SECTOR);
    if (later >= 0) {
      throw scanner.damaged(
          offset, defect + ", but the batch at offset " + later + " proves it was durable");
    }
    dirtyEnd = scanner.endOfContent(offset);
  }
}
