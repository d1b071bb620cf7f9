package io.pekkoraft.cluster.directory;

import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The group names of a partitioned state, such as the journal. Recovery and restore parse these
 * names from the data directory and from backups.
 *
 * @param whole the base name, which is also the group name if there is only one partition
 */
public record PartitionNames(String whole, int count) {
  private static final Pattern NAME = Pattern.compile("(.+)-\\d{1,2}-of-(2|4|8|16|32|64)");

  /** Parses a group name. A name without a partition suffix counts as a single partition. */
  public static PartitionNames ofGroup(String group) {
    Matcher name = NAME.matcher(group);
    return name.matches()
        ? new PartitionNames(name.group(1), Integer.parseInt(name.group(2)))
        : new PartitionNames(group, 1);
  }

  /**
   * Returns the partitions that are missing from the given groups, although another partition of
   * the same state is present. Ordinary groups may have similar names. Partitions are numbered from
   * 0, so a group named {@code NAME-4-of-4} is an ordinary group. If it is present, the other
   * groups named {@code NAME-i-of-4} are assumed to be ordinary groups too.
   */
  public static List<String> missingSiblings(Collection<String> groups) {
    return groups.stream()
        .map(PartitionNames::ofGroup)
        .distinct()
        .filter(it -> !groups.contains(it.group(it.count)))
        .flatMap(it -> it.groups().stream())
        .filter(group -> !groups.contains(group))
        .toList();
  }

  /** Returns the name of the group that records which nodes store each partition of a state. */
  public static String placementGroupOf(String whole) {
    return whole + "-placement";
  }

  public String group(int partition) {
    return count == 1 ? whole : whole + "-" + partition + "-of-" + count;
  }

  public List<String> groups() {
    return IntStream.range(0, count).mapToObj(this::group).toList();
  }
}
