package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DurableState} whose store consists of immutable files, like a RocksDB or Lucene store.
 * Its snapshots are hard links to those files. Another member fetches only the files that it lacks,
 * and scheduled backups store each file once.
 *
 * <p>Keep the store on the same file system as the member's data directory. Otherwise the files are
 * copied instead of linked.
 */
@StableApi
public interface FileBackedState extends DurableState {

  /**
   * Returns files that hold the whole present state. The member calls this method between two
   * commands, and only after it has closed the previous result. Commands wait until the method
   * returns, but they do not wait while the member then computes the hashes of the files.
   *
   * <p>To add this interface to an existing group, raise {@link StateMachine#newestVersion} and
   * return null until that version is in use, because members with the older code cannot restore
   * files.
   *
   * @return the files, or null to have the snapshot written as a stream
   */
  @Nullable CapturedFiles captureFiles() throws IOException;

  /**
   * Replaces the whole state with files that were captured, possibly on another member. The files
   * have been verified, and have their original names and order. Add each file to the store with
   * {@link StateFile#linkTo} or {@link StateFile#copyTo} before this method returns.
   *
   * <p>The member calls {@link #commit} next. If the process crashes before that commit, {@link
   * #rollback} must find either the previous commit or an empty store.
   */
  void restoreFiles(List<StateFile> files) throws IOException;

  /**
   * Returns the immutable files of the present store. When the member receives a snapshot, it does
   * not fetch a file whose content matches one of these, but reuses the local file. It ignores
   * listed files that no longer exist. <b>Another thread calls this method</b>, possibly during any
   * other call.
   */
  default List<Path> reusableFiles() throws IOException {
    return List.of();
  }
}
