package io.pekkoraft.observe;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Formats and matches lists of group names. */
public final class GroupNames {
  /** Up to this many groups are named one by one. More are summarized. */
  public static final int FEW = 10;

  private GroupNames() {}

  /** Joins the first {@link #FEW} names with commas, and appends how many more there are. */
  public static String brief(Collection<String> names) {
    String first = names.stream().limit(FEW).collect(Collectors.joining(", "));
    return names.size() <= FEW ? first : first + " and " + (names.size() - FEW) + " more";
  }

  /**
   * Returns whether any pattern matches the group. A pattern is either a name, or a prefix followed
   * by {@code *}.
   */
  public static boolean matches(List<String> patterns, String group) {
    return patterns.stream()
        .anyMatch(pattern ->
            pattern.endsWith("*")
                ? group.startsWith(pattern.substring(0, pattern.length() - 1))
                : group.equals(pattern));
  }
}
