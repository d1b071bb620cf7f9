package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.util.List;
import java.util.Optional;

/** A page of the persistence ids that have events, snapshots or a durable state. */
@StableApi
public final class IdPage extends JournalValue {
  IdPage(FieldTree tree) {
    super(tree);
  }

  /** Returns the ids, in a fixed order that is not alphabetical. */
  public List<String> ids() {
    return tree.texts("ids");
  }

  /** Returns the id after which the next page begins; empty on the last page. */
  public Optional<String> next() {
    return tree.find("next", String.class);
  }
}
