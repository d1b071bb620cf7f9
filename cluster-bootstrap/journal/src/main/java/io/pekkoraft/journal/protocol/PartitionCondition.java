package io.pekkoraft.journal.protocol;

import java.util.List;

/**
 * The status of a partition. State machine version 1 does not report it.
 *
 * @param lastEpoch the latest epoch seen in a command or a voter's report, or 0
 * @param isRemoving whether the keys of deleted events are still being removed
 */
public record PartitionCondition(long lastEpoch, boolean isRemoving, List<OffsetGap> gaps) {

  public void write(FieldOutput out) {
    out.putLong(lastEpoch).putFlag(isRemoving).putVarint(gaps.size());
    gaps.forEach(gap -> gap.write(out));
  }

  public static PartitionCondition read(FieldInput in) {
    return new PartitionCondition(in.getLong(), in.getFlag(), in.getList(OffsetGap::read));
  }
}
