package io.pekkoraft.persistence.file;

import com.typesafe.config.Config;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/**
 * Resolves the directory of a store, which here means a local plug-in of Pekko Persistence. That is
 * the directory in the store's own setting, or by default a subdirectory of the node's data
 * directory.
 */
@InternalApi
public final class StoreDirectories {
  /** The configuration key of the process's data directory. */
  public static final String DATA_DIR = "pekko-raft.node.data-dir";

  /** The subdirectory of the data directory that holds the write-ahead log. */
  public static final String JOURNAL = "journal";

  /** The subdirectory of the data directory that holds the snapshot descriptors. */
  public static final String DESCRIPTORS = "snapshot-descriptors";

  private StoreDirectories() {}

  /**
   * Returns the directory of a store.
   *
   * @param plugin the store's section of the configuration
   * @param all the actor system's configuration
   * @param section the configuration path of that section, for the error message
   * @param inDataDirectory the name of the store's default subdirectory in the data directory
   * @throws IllegalArgumentException if neither the store's directory nor the data directory is
   *     set, or if {@link DirectorySetting} refuses the one that is
   */
  public static Path of(Config plugin, Config all, String section, String inDataDirectory) {
    String directory = plugin.getString("directory");
    if (!directory.isBlank()) {
      return DirectorySetting.parse(section + ".directory", directory).normalize();
    }
    String data = all.hasPath(DATA_DIR) ? all.getString(DATA_DIR) : "";
    if (data.isBlank()) {
      throw new IllegalArgumentException(
          section
              + ".directory is not configured: set it to a local directory that only this process"
              + " uses, or set "
              + DATA_DIR
              + " to use its subdirectory '"
              + inDataDirectory
              + "'");
    }
    return DirectorySetting.parse(DATA_DIR, data).resolve(inDataDirectory).normalize();
  }
}
