package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.OffsetGap.Cause;
import io.pekkoraft.journal.store.OrderedStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the partition's {@link OffsetGap}s permanently. A gap is a time range without events, and
 * a query's offset that lies in a gap is invalid. A restore leaves a gap that is open, which means
 * that it has no upper bound yet. The gap is closed when the partition's clock next advances.
 */
final class GapTable {
  private static final long OPEN = Long.MAX_VALUE;

  private final OrderedStore store;

  /**
   * The latest epoch seen in a command or a voter's report, or 0. Unused in state machine version
   * 1.
   */
  private long epoch;

  private List<OffsetGap> gaps = List.of();

  GapTable(OrderedStore store) {
    this.store = store;
  }

  /** Returns an immutable list, which a query on another thread can keep. */
  List<OffsetGap> all() {
    return gaps;
  }

  long epoch(JournalCounters counters) {
    return epoch == 0 ? counters.epoch() : epoch;
  }

  /**
   * Records the epoch. If it replaces another epoch, opens a gap that starts at the partition's
   * current time.
   */
  void noteEpoch(long named, JournalCounters counters) {
    if (named != 0 && named != epoch) {
      long before = epoch(counters);
      epoch = named;
      boolean opens = before != 0 && before != named && !isOpen();
      save(opens ? OffsetGap.withLost(gaps, counters.micros, OPEN) : gaps);
    }
  }

  boolean isOpen() {
    return !gaps.isEmpty() && gaps.get(gaps.size() - 1).upTo() == OPEN;
  }

  void close(long upTo) {
    List<OffsetGap> next = new ArrayList<>(gaps);
    next.add(new OffsetGap(Cause.RESTORE, next.remove(next.size() - 1).after(), upTo));
    save(next);
  }

  boolean has(Cause cause) {
    return gaps.stream().anyMatch(gap -> gap.cause() == cause);
  }

  void addImport(Cause cause, long upTo) {
    List<OffsetGap> next = new ArrayList<>(gaps);
    next.add(new OffsetGap(cause, 0, upTo));
    save(next);
  }

  private void save(List<OffsetGap> next) {
    gaps = List.copyOf(next);
    FieldOutput out = new FieldOutput(64).putLong(epoch).putVarint(gaps.size());
    gaps.forEach(gap -> gap.write(out));
    store.put(StoreKeys.GAPS, out.toBytes());
  }

  void reload() {
    byte[] stored = store.get(StoreKeys.GAPS);
    FieldInput in = new FieldInput(stored == null ? new byte[Long.BYTES + 1] : stored);
    epoch = in.getLong();
    gaps = List.copyOf(in.getList(OffsetGap::read));
  }
}
