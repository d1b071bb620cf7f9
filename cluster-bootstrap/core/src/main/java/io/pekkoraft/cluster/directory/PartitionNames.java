package io.pekkoraft.cluster.directory;

import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The names of groups that together hold one divided state, as those of a journal do. The names are
 * part of the data directory and of backups, so recovery and restore read them from there.
 *
 * @param whole the name of the state, which is also that of its group if there is only one
 */
public record PartitionNames(String whole, int count) {
  private static final Pattern NAME = Pattern.compile("(.+)-\\d{1,2}-of-(2|4|8|16|32|64)");

  /** Returns the names that a group of this name would be one of. */
  public static PartitionNames ofGroup(String group) {
    Matcher name = NAME.matcher(group);
    return name.matches()
        ? new PartitionNames(name.group(1), Integer.parseInt(name.group(2)))
        : new PartitionNames(group, 1);
  }

  /**
   * Returns the missing groups of those states that have other partitions among the groups. Groups
   * that end with {@code NAME-N-of-N} count from 1, so they are not partitions.
   */
  public static List<String> missingBeside(Collection<String> groups) {
    return groups.stream()
        .map(PartitionNames::ofGroup)
        .distinct()
        .filter(it -> !groups.contains(it.group(it.count)))
        .flatMap(it -> it.groups().stream())
        .filter(group -> !groups.contains(group))
        .toList();
  }

  /** Returns the name of the group that holds the placement table of a state's partitions. */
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
