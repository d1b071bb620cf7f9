package io.pekkoraft.cluster.directory;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ADDRESSES file of a data directory, which stores the last known address of each member.
 *
 * <pre>
 * pekko-raft addresses, format 1
 * b = pekko://shop@10.0.0.2:2551
 * </pre>
 *
 * <p>It is only a hint: each address is verified by asking the process there for its identity.
 * Losing the file only costs time, because the addresses are discovered again.
 */
public final class AddressFile {
  private static final Logger LOG = LoggerFactory.getLogger(AddressFile.class);
  private static final String NAME = "ADDRESSES";
  private static final KeyValueText LAYOUT = new KeyValueText("addresses");

  private final Storage directory;

  /**
   * @param directory the data directory
   */
  public AddressFile(Storage directory) {
    this.directory = directory;
  }

  /** Returns the stored addresses, or an empty map if the file cannot be read. */
  public Map<NodeId, String> read() {
    try {
      Map<NodeId, String> addresses = new HashMap<>();
      for (Line line : LAYOUT.read(directory, NAME)) {
        addresses.put(NodeId.of(line.key()), line.value());
      }
      return addresses;
    } catch (IOException | IllegalArgumentException damaged) {
      LOG.warn("{} in {} is not used: {}", NAME, directory.describe(), damaged.toString());
      return Map.of();
    }
  }

  /** Replaces the file durably. A failure is only logged. Blocks. */
  public void write(Map<NodeId, String> addresses) {
    List<Line> lines = new ArrayList<>();
    new TreeMap<>(addresses).forEach((node, address) -> lines.add(new Line(node.value(), address)));
    try {
      LAYOUT.write(directory, NAME, lines);
    } catch (IOException failed) {
      LOG.warn("the members' addresses cannot be remembered: {}", failed.toString());
    }
  }
}
