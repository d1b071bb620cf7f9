package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The marker file GROWN-NAME, which records that the group NAME has gained voters besides this
 * node. It is used only by a node whose settings list no other member. If the log of such a node is
 * damaged, the marker tells the node that it can rejoin the group and get the data from the other
 * voters. Without the marker, the node assumes that it had the only copy of the data, and waits for
 * an operator.
 */
public final class GrowthMark {
  private static final Logger LOG = LoggerFactory.getLogger(GrowthMark.class);

  private final Storage directory;
  private final String name;

  /**
   * @param directory the data directory
   */
  public GrowthMark(Storage directory, String group) {
    this.directory = directory;
    this.name = name(group);
  }

  static String name(String group) {
    return "GROWN-" + group;
  }

  /** Whether the marker exists. Returns false if the directory cannot be read. Blocks. */
  public boolean isSet() {
    try {
      return directory.list().contains(name);
    } catch (IOException failed) {
      LOG.warn("{} in {} cannot be read: {}", name, directory.describe(), failed.toString());
      return false;
    }
  }

  /** Deletes the marker. The caller must sync the directory. Blocks. */
  void remove() throws IOException {
    directory.delete(name);
  }

  /**
   * Creates or deletes the marker. Blocks.
   *
   * @param hasGrown tells whether the group has other voters. It is evaluated under the lock, so
   *     that the order of concurrent calls does not matter
   */
  public synchronized void update(BooleanSupplier hasGrown) {
    boolean wanted = hasGrown.getAsBoolean();
    if (wanted == isSet()) {
      return;
    }
    try {
      if (wanted) {
        directory.create(name).close();
      } else {
        directory.delete(name);
      }
      directory.syncDirectory();
    } catch (IOException failed) {
      LOG.warn("{} in {} cannot be written: {}", name, directory.describe(), failed.toString());
    }
  }
}
