package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;

/** The event or change of state at which a projection is stuck. */
@StableApi
public final class FailingEvent extends JournalValue {
  FailingEvent(FieldTree tree) {
    super(tree);
  }

  /** Returns its id; empty if the source has none. */
  public String persistenceId() {
    return tree.text("persistenceId");
  }

  /** Returns its sequence number or revision; 0 if the source has none. */
  public long number() {
    return tree.number("number");
  }

  /** Returns its offset, which {@link JournalAdmin#skip} takes. */
  public String offset() {
    return tree.text("offset");
  }
}
