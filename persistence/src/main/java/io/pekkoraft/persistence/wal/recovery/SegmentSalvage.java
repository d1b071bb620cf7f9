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
 * The lenient policy for a {@link SegmentScanner}: it notes damage and reads on. Of a batch with a
 * damaged body it keeps the records that are intact.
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
   * @param damage in the order of the file
   * @param end the offset at which the readable batches end
   * @param dirtyEnd where the written bytes behind them end; {@code end} if there are none
   * @param endsTorn whether those bytes are a torn batch with a usable header
   * @param full whether there is neither a seal nor room for one
   */
  public record Result(
      List<WalDamagedException> damage,
      int end,
      int dirtyEnd,
      boolean endsTorn,
      boolean sealed,
      boolean full) {}

  /** Takes what can be saved, in the order of the file. */
  public interface Visitor {
    /**
     * A batch with a usable header.
     *
     * @param end where the log ends with this batch
     * @param whole whether its body is as written
     */
    void batch(BatchHeader header, LogEnd end, boolean whole);

    /** An intact record of the latest batch. */
    void record(byte[] bytes, int at, int offset);

    /** Something is lost between what was visited before and what is visited next. */
    void gap();
  }

  private SegmentSalvage(SegmentScanner scanner, boolean last, Visitor visitor) {
    this.scanner = scanner;
    this.last = last;
    this.visitor = visitor;
  }

  /**
   * Visits all that can be read of a segment.
   *
   * @param last whether nothing was written behind this segment, so that a torn batch at its end is
   *     no damage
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
    // If the checksum is wrong, as many records as stated may be others, of another place.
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
      judgeTail(offset);
    } else {
      damaged(offset, "a batch is not as written");
      visitor.gap();
    }
    return next;
  }

  /** Behind the last batch stands nothing, a torn batch, or a damaged one. */
  private void judgeTail(int offset) throws IOException {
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
        whole = !scanner.stamps().mayBeOfFormerUse(bytes, at, next, batchAt, header.offset());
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
   * Finds the next intact record behind a damaged one. It tries the length that the damaged one
   * states first, and then every position.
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
