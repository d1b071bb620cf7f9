package io.pekkoraft.failover;

import java.util.List;
import java.util.Optional;

/**
 * A machine-readable line that a child process prints for its parent, among its log output. Times
 * are {@link System#nanoTime} values. On Linux all processes share that clock (CLOCK_MONOTONIC),
 * even if they are suspended or in different network namespaces.
 *
 * @param kind the type of the report
 * @param fields the values, which must not contain spaces
 */
public record Report(String kind, List<String> fields) {
  private static final String MARK = "@";

  /** Prints a report for the parent process. Safe to use from any thread. */
  public static void say(String kind, Object... fields) {
    StringBuilder line = new StringBuilder(MARK).append(' ').append(kind);
    for (Object field : fields) {
      line.append(' ').append(field);
    }
    // A single call keeps the lines of different threads from interleaving.
    System.out.println(line);
  }

  /** Returns an empty result if the line is not a report. */
  static Optional<Report> parse(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return words.size() < 2 || !words.get(0).equals(MARK)
        ? Optional.empty()
        : Optional.of(new Report(words.get(1), words.subList(2, words.size())));
  }

  public String text(int field) {
    return fields.get(field);
  }

  public long number(int field) {
    return Long.parseLong(fields.get(field));
  }
}
