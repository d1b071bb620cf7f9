package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.OffsetGap.Cause;
import io.pekkoraft.journal.store.OrderedStore;
import java.util.ArrayList;
import java.util.List;

/** The partition's {@link OffsetGap}s, which it keeps for good. */
final class GapTable {
  private final OrderedStore store;
  private List<OffsetGap> gaps = List.of();

  GapTable(OrderedStore store) {
    this.store = store;
  }

  /** The list never changes, so a captured query can keep it. */
  List<OffsetGap> all() {
    return gaps;
  }

  void addLost(long after, long upTo) {
    save(OffsetGap.withLost(gaps, after, upTo));
  }

  /** Only the first call for a cause counts, which comes before the first imported stamp. */
  void addImport(Cause cause, long upTo) {
    if (gaps.stream().noneMatch(gap -> gap.cause() == cause)) {
      List<OffsetGap> next = new ArrayList<>(gaps);
      next.add(new OffsetGap(cause, 0, upTo));
      save(next);
    }
  }

  private void save(List<OffsetGap> next) {
    gaps = List.copyOf(next);
    FieldOutput out = new FieldOutput(64).putVarint(gaps.size());
    gaps.forEach(gap -> gap.write(out));
    store.put(StoreKeys.GAPS, out.toBytes());
  }

  void reload() {
    byte[] stored = store.get(StoreKeys.GAPS);
    gaps =
        stored == null ? List.of() : List.copyOf(new FieldInput(stored).getList(OffsetGap::read));
  }
}
