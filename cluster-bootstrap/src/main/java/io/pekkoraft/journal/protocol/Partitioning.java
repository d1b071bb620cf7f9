package io.pekkoraft.journal.protocol;

import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * How a journal divides the slices among its partitions, which are numbered from 0. The name of
 * each partition's group contains their number, so a process that is configured with another number
 * reaches none of them.
 *
 * @param journal the value of {@code pekko-raft.journal.group}
 */
public record Partitioning(String journal, int count) {
  public static final String SETTING = "pekko-raft.journal.partitions";

  private static final int MOST = 64;
  private static final Pattern NAME = Pattern.compile("(.+)-\\d{1,2}-of-(2|4|8|16|32|64)");

  public Partitioning {
    JournalLimits.require(
        count > 0 && count <= MOST && Integer.bitCount(count) == 1,
        SETTING + " must be 1, 2, 4, 8, 16, 32 or 64, but is " + count);
  }

  /** Returns the partitioning that has a group of this name, if that group belongs to a journal. */
  public static Partitioning ofGroup(String group) {
    Matcher name = NAME.matcher(group);
    return name.matches()
        ? new Partitioning(name.group(1), Integer.parseInt(name.group(2)))
        : new Partitioning(group, 1);
  }

  /**
   * Returns the missing groups of those journals that have other partitions among the groups.
   * Groups that end with {@code NAME-N-of-N} count from 1, so they are not a journal.
   */
  public static List<String> missingBeside(Collection<String> groups) {
    return groups.stream()
        .map(Partitioning::ofGroup)
        .distinct()
        .filter(it -> !groups.contains(it.group(it.count)))
        .flatMap(it -> it.groups().stream())
        .filter(group -> !groups.contains(group))
        .toList();
  }

  public String group(int partition) {
    return count == 1 ? journal : journal + "-" + partition + "-of-" + count;
  }

  public List<String> groups() {
    return IntStream.range(0, count).mapToObj(this::group).toList();
  }

  public int ofSlice(int slice) {
    return slice / (Stamps.SLICES / count);
  }

  public int ofId(String persistenceId) {
    return ofSlice(Stamps.sliceOf(persistenceId));
  }

  /** Returns another number of partitions, if one of the groups belongs to this journal with it. */
  public OptionalInt otherCountIn(Collection<String> groups) {
    return groups.stream()
        .map(group -> group.equals(journal) ? new Partitioning(group, 1) : ofGroup(group))
        .filter(other -> other.journal.equals(journal) && other.count != count)
        .mapToInt(Partitioning::count)
        .findFirst();
  }
}
