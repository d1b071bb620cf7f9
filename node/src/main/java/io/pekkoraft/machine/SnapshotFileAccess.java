package io.pekkoraft.machine;

import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Where the {@link Applier} writes and reads snapshots. */
public interface SnapshotFileAccess {

  /** Writes a state. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Makes a file of what the state machine writes. */
  SnapshotFile write(long index, Content state) throws IOException;

  /**
   * @throws IOException if the file is not what it was
   */
  InputStream open(SnapshotFile file) throws IOException;
}
