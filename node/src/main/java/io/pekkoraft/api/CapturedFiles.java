package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.util.List;

/**
 * The immutable files that held a {@link FileBackedState} at one point in time. They are used by a
 * single thread, which is not the thread of the state machine.
 */
@StableApi
public interface CapturedFiles extends AutoCloseable {

  /**
   * Returns the files, which must exist until {@link #close}. Put the files that the store is
   * likely to keep longest at the start of the list.
   */
  List<StateFile> files() throws IOException;

  /** Releases the files. The store may delete them from now on, but must never change them. */
  @Override
  default void close() {}
}
