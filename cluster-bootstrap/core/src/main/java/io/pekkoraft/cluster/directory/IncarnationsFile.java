package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The INCARNATIONS file of a data directory. A member normally has the incarnation of its data
 * directory, but a member that succeeds a replaced or deleted member gets a new incarnation. This
 * file stores those new incarnations, by group name.
 *
 * <pre>
 * pekko-raft incarnations, format 1
 * counter = 5f3c1d0a77e2b941
 * </pre>
 */
public final class IncarnationsFile {
  public static final String NAME = "INCARNATIONS";
  private static final KeyValueText LAYOUT = new KeyValueText("incarnations");

  private IncarnationsFile() {}

  /**
   * @throws IllegalArgumentException if the file is damaged
   */
  public static Map<String, Long> read(Storage directory) throws IOException {
    return byGroup(LAYOUT.read(directory, NAME));
  }

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  static Map<String, Long> parse(String text) {
    return byGroup(LAYOUT.parse(text));
  }

  private static Map<String, Long> byGroup(List<Line> lines) {
    Map<String, Long> incarnations = new TreeMap<>();
    lines.forEach(line -> incarnations.put(line.key(), line.hexValue()));
    return incarnations;
  }

  /** Replaces the file durably. */
  public static void write(Storage directory, Map<String, Long> incarnations) throws IOException {
    List<Line> lines = new ArrayList<>();
    incarnations.forEach((group, incarnation) -> lines.add(Line.ofHex(group, incarnation)));
    LAYOUT.write(directory, NAME, lines);
  }
}
