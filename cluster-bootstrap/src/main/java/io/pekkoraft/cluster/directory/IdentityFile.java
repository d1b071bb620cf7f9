package io.pekkoraft.cluster.directory;

import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import java.util.List;

/**
 * The text of a data directory's IDENTITY file, so that an operator can read whose it is:
 *
 * <pre>
 * pekko-raft data directory, format 1
 * cluster = demo
 * node = a
 * incarnation = 5f3c1d0a77e2b941
 * witness = true                        only if it is one
 * </pre>
 *
 * <p>{@link io.pekkoraft.persistence.file.DurableText} adds the checksum.
 */
public final class IdentityFile {
  private static final String HEAD = "pekko-raft data directory, format ";
  private static final String FORMAT = "1";
  private static final int LINES = 4;
  private static final String WITNESS = "witness = true";

  private IdentityFile() {}

  static String write(LocalNode node) {
    return HEAD
        + FORMAT
        + names(node.cluster(), node.id())
        + "incarnation = "
        + String.format("%016x", node.incarnation())
        + (node.witness() ? "\n" + WITNESS : "")
        + "\n";
  }

  /** The lines that say whose the directory is. */
  static String names(String cluster, NodeId node) {
    return "\ncluster = " + cluster + "\nnode = " + node + "\n";
  }

  /**
   * @throws IllegalArgumentException if it is not what {@link #write} wrote
   */
  public static LocalNode read(String text) {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || !lines.get(0).startsWith(HEAD)) {
      throw new IllegalArgumentException("it does not start with '" + HEAD + "'");
    }
    String format = lines.get(0).substring(HEAD.length());
    if (!format.equals(FORMAT)) {
      throw new IllegalArgumentException(
          "this version reads format " + FORMAT + ", not '" + format + "'");
    }
    boolean witness = lines.size() == LINES + 1 && lines.get(LINES).equals(WITNESS);
    if (lines.size() != LINES && !witness) {
      throw new IllegalArgumentException("it has " + lines.size() + " lines, not " + LINES);
    }
    return new LocalNode(
        NameRules.check("cluster name", value(lines.get(1), "cluster")),
        NodeId.of(value(lines.get(2), "node")),
        Long.parseUnsignedLong(value(lines.get(3), "incarnation"), 16),
        witness);
  }

  private static String value(String line, String key) {
    String start = key + " = ";
    if (!line.startsWith(start)) {
      throw new IllegalArgumentException("a line should start with '" + start + "'");
    }
    return line.substring(start.length());
  }
}
