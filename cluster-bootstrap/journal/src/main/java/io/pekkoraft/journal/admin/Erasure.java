package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.util.List;

/** The result of {@link JournalAdmin#erase}. */
@StableApi
public final class Erasure extends JournalValue {
  Erasure(FieldTree tree) {
    super(tree);
  }

  /**
   * Returns whether the data was removed from the stores and logs of all members. The result can
   * also be true for a misspelled id, so check {@link #unknownIds} too.
   */
  public boolean isComplete() {
    return tree.flag("complete");
  }

  /** Describes where data may remain and what to do; empty if the erasure is complete. */
  public List<String> unfinished() {
    return tree.texts("unfinished");
  }

  /**
   * Describes the data that is never erased, such as the persistence id itself and older backups.
   */
  public List<String> remains() {
    return tree.texts("remains");
  }

  /**
   * Returns the requested ids that the journal does not know. They may be misspelled. An id that
   * was erased before is not among them.
   */
  public List<String> unknownIds() {
    return tree.texts("unknownIds");
  }

  /** Returns the ids whose sharded entities were running, and have been stopped. */
  public List<String> stoppedEntities() {
    return tree.texts("stoppedEntities");
  }

  /** Returns the nodes whose stores and logs were rewritten. */
  public List<String> cleanedNodes() {
    return tree.texts("cleanedNodes");
  }
}
