package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file GROWN-NAME in the data directory of a node that lists only itself. It says that
 * the group has other voters, which a damaged log cannot say. Without it the node takes its data
 * for the only copy, and waits for an operator.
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

  /** Blocks. */
  public boolean isSet() {
    try {
      return directory.list().contains(name);
    } catch (IOException failed) {
      LOG.warn("{} in {} cannot be read: {}", name, directory.describe(), failed.toString());
      return false;
    }
  }

  /** Durable after the next sync of the directory. Blocks. */
  void remove() throws IOException {
    directory.delete(name);
  }

  /**
   * Blocks.
   *
   * @param hasGrown asked at the last moment, so that calls may overtake each other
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
