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
   * Returns whether the data has left the stores and the logs of all members. This says nothing
   * about a misspelled id, so also check {@link #unknownIds}.
   */
  public boolean isComplete() {
    return tree.flag("complete");
  }

  /** Returns where the data may still be on the members, and what to do; none if it is complete. */
  public List<String> unfinished() {
    return tree.texts("unfinished");
  }

  /** Returns what no erasure removes, such as the id itself and older backups. */
  public List<String> remains() {
    return tree.texts("remains");
  }

  /**
   * Returns the ids of which the journal has no trace. They may be misspelled. An id that was
   * erased before is not among them.
   */
  public List<String> unknownIds() {
    return tree.texts("unknownIds");
  }

  /** Returns the nodes whose stores and logs were rewritten. */
  public List<String> cleanedNodes() {
    return tree.texts("cleanedNodes");
  }
}
