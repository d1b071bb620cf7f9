package io.pekkoraft.journal.protocol;

import java.util.List;

/**
 * What a partition says about itself. Only version 2 of its state machine gives this answer.
 *
 * @param lastEpoch the latest epoch that a command or a report has named, or 0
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
