package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;

/**
 * A simulated storage that can inject disk errors even into a store that keeps its data in memory
 * and opens no files.
 */
@InternalApi
public interface FallibleStorage extends Storage {
  /**
   * Simulates a disk access, which may fail. An in-memory store calls this wherever a real store
   * would use the disk.
   */
  void access() throws IOException;
}
