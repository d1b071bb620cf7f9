package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lenient policy for a {@link SegmentScanner}: it records damage and continues. If a batch's
 * body is damaged, its intact records are kept. A batch header is <em>usable</em> if it is intact
 * and consistent, and its recorded position matches its actual position.
 */
public final class SegmentSalvage implements SegmentScanner.Policy {
  private static final int SECTOR = BatchHeader.SECTOR;

  private final SegmentScanner scanner;
  private final boolean last;
  private final Visitor visitor;
  private final List<WalDamagedException> damage = new ArrayList<>();
  private int dirtyEnd;
  private boolean endsTorn;

  /**
   * The result of scanning one segment.
   *
   * @param damage the damage, in file order
   * @param end the offset at which the readable batches end
   * @param dirtyEnd the end of any written bytes after those batches; {@code end} if there are none
   * @param endsTorn whether the bytes between {@code end} and {@code dirtyEnd} are a torn
   *     (partially written) batch with a usable header
   * @param full whether the segment lacks the {@link BatchHeader#SEAL} batch that should end it,
   *     and has no room left for that batch
   */
  public record Result(
      List<WalDamagedException> damage,
      int end,
      int dirtyEnd,
      boolean endsTorn,
      boolean sealed,
      boolean full) {}

  /** Receives the salvaged data in file order. */
  public interface Visitor {
    /**
     * Called for each batch that has a usable header.
     *
     * @param end the end of the log after this batch
     * @param whole whether the body is intact
     */
    void batch(BatchHeader header, LogEnd end, boolean whole);

    /** Called for each intact record of the batch that was last passed to {@link #batch}. */
    void record(byte[] bytes, int at, int offset);

    /** Called where data is missing from the segment. */
    void gap();
  }

  private SegmentSalvage(SegmentScanner scanner, boolean last, Visitor visitor) {
    this.scanner = scanner;
    this.last = last;
    this.visitor = visitor;
  }

  /**
   * Visits all readable batches and records of a segment.
   *
   * @param last whether this is the last written segment. In that segment, a torn final batch does
   *     not count as damage
   */
  public static Result salvage(SegmentScanner scanner, boolean last, Visitor visitor)
      throws IOException {
    SegmentSalvage salvage = new SegmentSalvage(scanner, last, visitor);
    scanner.scan(salvage);
    return new Result(
        salvage.damage,
        scanner.end(),
        Math.max(scanner.end(), salvage.dirtyEnd),
        salvage.endsTorn,
        scanner.isSealed(),
        scanner.isFull());
  }

  @Override
  public boolean batch(BatchHeader header, LogEnd end, @Nullable String defect) throws IOException {
    if (defect != null && last && isTornTail(header)) {
      endsTorn = true;
      dirtyEnd = scanner.endOfContent(header.offset());
      return false;
    }
    boolean body = defect == null || scanner.hasBody(header);
    visitor.batch(header, end, body);
    // Intact records are not enough, because they may be in the wrong place or order. So the
    // checksum of the whole body must match too.
    boolean whole = visitRecords(header, defect != null) == header.records() && body;
    if (defect != null || !whole) {
      damaged(header.offset(), defect == null ? "a record is not as written" : defect);
    }
    if (!whole) {
      visitor.gap();
    }
    return true;
  }

  private boolean isTornTail(BatchHeader header) throws IOException {
    return scanner.isTorn(header)
        && scanner.nextUsableHeader(header.offset() + SECTOR) == SegmentScanner.NONE;
  }

  @Override
  public int noBatch(int offset) throws IOException {
    int next = scanner.nextUsableHeader(offset + SECTOR);
    if (next == SegmentScanner.NONE) {
      classifyTail(offset);
    } else {
      damaged(offset, "a batch is not as written");
      visitor.gap();
    }
    return next;
  }

  /** Classifies the bytes after the last batch as unwritten, torn or damaged. */
  private void classifyTail(int offset) throws IOException {
    boolean cutOff = scanner.isHeaderCutOff(offset);
    if (!scanner.stamps().areReadable()) {
      damage.add(scanner.stamps().damaged());
    }
    dirtyEnd = scanner.endOfContent(offset);
    if (!cutOff || (!last && dirtyEnd > offset)) {
      damaged(offset, "the batch header is not as written");
      visitor.gap();
    }
  }

  /** Visits the intact records of a batch, and returns how many there are. */
  private int visitRecords(BatchHeader header, boolean damaged) throws IOException {
    int batchAt = scanner.load(header);
    byte[] bytes = scanner.bytes();
    int from = batchAt + BatchHeader.BYTES;
    int to = from + header.bodyLength();
    int at = from;
    int found = 0;
    while (at < to) {
      boolean whole = RecordFormat.defect(bytes, at, to) == null;
      if (whole && damaged) {
        int next = at + RecordFormat.length(bytes, at);
        whole = !scanner.stamps().mayBeStale(bytes, at, next, batchAt, header.offset());
      }
      if (whole) {
        found++;
        visitor.record(bytes, at, header.offset() + BatchHeader.BYTES + (at - from));
        at += RecordFormat.length(bytes, at);
      } else {
        at = nextRecord(bytes, at, to);
      }
    }
    return found;
  }

  /**
   * Finds the next intact record after a damaged one. It first looks where the damaged record ends
   * according to its length field. If no intact record starts there, it tries every position.
   */
  private static int nextRecord(byte[] bytes, int damagedAt, int to) {
    int length =
        to - damagedAt < RecordFormat.HEADER_BYTES ? 0 : RecordFormat.length(bytes, damagedAt);
    int stated = length <= 0 || length > to - damagedAt ? to : damagedAt + length;
    if (stated < to && RecordFormat.defect(bytes, stated, to) == null) {
      return stated;
    }
    int at = damagedAt + 1;
    while (at < to
        && !(RecordFormat.isPlausible(bytes, at, to)
            && RecordFormat.defect(bytes, at, to) == null)) {
      at++;
    }
    return at;
  }

  private void damaged(int offset, String reason) {
    damage.add(scanner.damaged(offset, reason));
  }
}
