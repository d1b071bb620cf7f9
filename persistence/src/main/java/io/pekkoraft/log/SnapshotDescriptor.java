package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;

/**
 * Describes a snapshot of the state machine: the part of the log that it covers, and the file that
 * contains it.
 *
 * @param position the last entry that the snapshot includes (Raft 7)
 * @param chainHash the {@linkplain LogEntry#hash chain hash} of that entry
 * @param configuration the members at that entry
 * @param file the name of the file in the node's snapshot directory, or an empty string if there is
 *     no file, as on a witness. Each node generates its own file names, and never uses a file name
 *     from another node as a path
 * @param length the size of the snapshot in bytes
 * @param contentHash the hash of the snapshot's bytes in hexadecimal, which is equal for equal
 *     content
 */
@StableApi
public record SnapshotDescriptor(
    LogPosition position,
    long chainHash,
    Configuration configuration,
    String file,
    long length,
    String contentHash) {

  public long index() {
    return position.index();
  }

  /**
   * Returns false for the snapshot of a witness, which records only a position and the members at
   * that position.
   */
  public boolean hasState() {
    return !file.isEmpty();
  }

  /** Returns the descriptor as a witness stores it, without a file. */
  public SnapshotDescriptor withoutState() {
    return new SnapshotDescriptor(position, chainHash, configuration, "", 0, "");
  }
}
