package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;

/** The event or change of state at which a projection is stuck. */
@StableApi
public final class FailingEvent extends JournalValue {
  FailingEvent(FieldTree tree) {
    super(tree);
  }

  /** Returns the persistence id; empty if the projection's source provides none. */
  public String persistenceId() {
    return tree.text("persistenceId");
  }

  /** Returns the sequence number or revision; 0 if the projection's source provides none. */
  public long number() {
    return tree.number("number");
  }

  /** Returns the offset to pass to {@link JournalAdmin#skip}. */
  public String offset() {
    return tree.text("offset");
  }
}
