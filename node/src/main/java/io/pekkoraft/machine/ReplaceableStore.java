package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A store that recognizes damage of its files. The member then asks another member for a snapshot,
 * and has the store set aside once that snapshot is on its disk. It stops applying when a command
 * meets the damage, or a snapshot is offered.
 */
public interface ReplaceableStore extends DurableState {

  /**
   * Returns the damage that was found so far, or null. A full disk is not damage. For any thread.
   */
  @Nullable IOException damage();

  /** Moves the files aside and deletes none, so that the next rollback finds an empty store. */
  void setAside() throws IOException;
}
