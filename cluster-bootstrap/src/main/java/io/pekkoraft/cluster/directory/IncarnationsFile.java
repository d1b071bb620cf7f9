package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The INCARNATIONS file of a data directory: the groups to which this node has come back as a new
 * member, and as which.
 *
 * <pre>
 * pekko-raft incarnations, format 1
 * counter = 5f3c1d0a77e2b941
 * </pre>
 */
public final class IncarnationsFile {
  public static final String NAME = "INCARNATIONS";
  private static final String HEAD = "pekko-raft incarnations, format 1";
  private static final String EQUALS = " = ";

  private IncarnationsFile() {}

  /**
   * @throws IllegalArgumentException if it is damaged
   */
  public static Map<String, Long> read(Storage directory) throws IOException {
    return directory.list().contains(NAME) ? parse(DurableText.read(directory, NAME)) : Map.of();
  }

  /**
   * @throws IllegalArgumentException if it is not what {@link #write} wrote
   */
  static Map<String, Long> parse(String text) {
    Map<String, Long> incarnations = new TreeMap<>();
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || !lines.get(0).equals(HEAD)) {
      throw new IllegalArgumentException("it does not start with '" + HEAD + "'");
    }
    for (String line : lines.subList(1, lines.size())) {
      int equals = line.indexOf(EQUALS);
      if (equals < 0) {
        throw new IllegalArgumentException("a line is not 'group = incarnation'");
      }
      incarnations.put(
          line.substring(0, equals),
          Long.parseUnsignedLong(line.substring(equals + EQUALS.length()), 16));
    }
    return incarnations;
  }

  /** Durable when this returns. */
  static void write(Storage directory, Map<String, Long> incarnations) throws IOException {
    StringBuilder text = new StringBuilder(HEAD).append('\n');
    incarnations.forEach(
        (group, incarnation) ->
            text.append(group)
                .append(EQUALS)
                .append(String.format("%016x", incarnation))
                .append('\n'));
    DurableText.replace(directory, NAME, text.toString());
  }
}
