package io.pekkoraft.journal.protocol;

import io.pekkoraft.cluster.directory.PartitionNames;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/**
 * The division of a journal's slices among its partitions, which are numbered from 0. The name of
 * each partition's group contains the number of partitions. So a process that is configured with a
 * different count cannot reach any partition, and the count does not have to be checked in each
 * command.
 *
 * @param journal the value of {@code pekko-raft.journal.group}
 */
public record Partitioning(String journal, int count) {
  public static final String SETTING = "pekko-raft.journal.partitions";

  private static final int MAX_COUNT = 64;

  public Partitioning {
    JournalLimits.require(
        count > 0 && count <= MAX_COUNT && Integer.bitCount(count) == 1,
        SETTING + " must be 1, 2, 4, 8, 16, 32 or 64, but is " + count);
  }

  /** Derives the partitioning from a group's name, assuming that the group belongs to a journal. */
  public static Partitioning ofGroup(String group) {
    PartitionNames names = PartitionNames.ofGroup(group);
    return new Partitioning(names.whole(), names.count());
  }

  public String group(int partition) {
    return new PartitionNames(journal, count).group(partition);
  }

  public List<String> groups() {
    return new PartitionNames(journal, count).groups();
  }

  public int ofSlice(int slice) {
    return slice / (Stamps.SLICES / count);
  }

  public int ofId(String persistenceId) {
    return ofSlice(Stamps.sliceOf(persistenceId));
  }

  /** Looks for a group of this journal with a different partition count, and returns that count. */
  public OptionalInt otherCountIn(Collection<String> groups) {
    return groups.stream()
        .map(group -> group.equals(journal) ? new Partitioning(group, 1) : ofGroup(group))
        .filter(other -> other.journal.equals(journal) && other.count != count)
        .mapToInt(Partitioning::count)
        .findFirst();
  }
}
