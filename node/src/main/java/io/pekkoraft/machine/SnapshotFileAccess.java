package io.pekkoraft.machine;

import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.snapshot.ListedState;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** The storage in which the {@link Applier} writes and reads snapshots. */
public interface SnapshotFileAccess {

  /** Writes a state. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Writes a state to a new snapshot file. */
  SnapshotFile write(long index, Content state) throws IOException;

  /**
   * @throws IOException if the file is missing or damaged
   */
  InputStream open(SnapshotFile file) throws IOException;

  /**
   * Writes a snapshot that consists of a list of immutable files. {@link #open} returns such a
   * snapshot as a {@link ListedState}.
   */
  default SnapshotFile writeList(long index, byte[] protocolState, List<StateFile> state)
      throws IOException {
    throw new IOException("this member cannot store a snapshot as a list of files");
  }
}
