package io.pekkoraft.cluster.directory;

import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import java.util.ArrayList;
import java.util.List;

/**
 * The format of a data directory's IDENTITY file, which names the owner in plain text:
 *
 * <pre>
 * pekko-raft data directory, format 1
 * cluster = demo
 * node = a
 * incarnation = 5f3c1d0a77e2b941
 * witness = true                        only for a witness
 * </pre>
 *
 * <p>{@link io.pekkoraft.persistence.file.DurableText} adds the checksum.
 */
public final class IdentityFile {
  private static final KeyValueText LAYOUT = new KeyValueText("data directory");
  private static final int LINES = 3;
  private static final Line WITNESS = new Line("witness", "true");

  private IdentityFile() {}

  static String write(LocalNode node) {
    List<Line> lines = new ArrayList<>();
    lines.add(new Line("cluster", node.cluster()));
    lines.add(new Line("node", node.id().value()));
    lines.add(Line.ofHex("incarnation", node.incarnation()));
    if (node.witness()) {
      lines.add(WITNESS);
    }
    return LAYOUT.format(lines);
  }

  /** Returns the lines with the cluster name and the node id, as they appear in the file. */
  static String names(String cluster, NodeId node) {
    return "\ncluster = " + cluster + "\nnode = " + node + "\n";
  }

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  public static LocalNode read(String text) {
    List<Line> lines = LAYOUT.parse(text);
    boolean witness = lines.size() == LINES + 1 && lines.get(LINES).equals(WITNESS);
    if (lines.size() != LINES && !witness) {
      throw new IllegalArgumentException(
          "it has " + (lines.size() + 1) + " lines, not " + (LINES + 1)); // + 1 for the heading
    }
    return new LocalNode(
        NameRules.check("cluster name", lines.get(0).withKey("cluster").value()),
        NodeId.of(lines.get(1).withKey("node").value()),
        lines.get(2).withKey("incarnation").hexValue(),
        witness);
  }
}
