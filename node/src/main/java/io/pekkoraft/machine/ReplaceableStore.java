package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A store that detects damage to its files, and that can be replaced by a snapshot.
 *
 * <p>When the store reports damage, its member requests a snapshot from another member. Meanwhile
 * the member keeps applying entries, until either a command fails because of the damage or the
 * snapshot is offered. Once the snapshot is on disk, the member moves the damaged store aside and
 * restores the snapshot.
 *
 * <p>A member with a damaged store keeps its identity, because its log and vote are intact.
 */
public interface ReplaceableStore extends DurableState {

  /**
   * Returns the damage found so far, or null. A full disk is not damage. Only {@link PassingDamage}
   * can end while the store keeps its files. Thread-safe.
   */
  @Nullable IOException damage();

  /**
   * Moves the store's files aside without deleting them. The next rollback then finds an empty
   * store.
   */
  void setAside() throws IOException;
}
