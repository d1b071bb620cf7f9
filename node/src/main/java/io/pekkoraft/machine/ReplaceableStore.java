package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A store that detects damage to its files. The member then requests a snapshot from another
 * member, and moves the store aside once the snapshot is on disk. The member stops applying entries
 * when a command hits the damage or a snapshot is offered.
 *
 * <p>A member with a damaged store keeps its identity, because its log and vote are intact.
 */
public interface ReplaceableStore extends DurableState {

  /** Returns the damage found so far, or null. A full disk is not damage. Thread-safe. */
  @Nullable IOException damage();

  /** Moves the files aside and deletes none, so that the next rollback finds an empty store. */
  void setAside() throws IOException;
}
