package io.pekkoraft.journal.operator;

import io.pekkoraft.journal.admin.JournalAdminException;
import java.util.EnumSet;
import java.util.stream.Stream;

/** The kinds of admin requests to the journal. Their names are part of the wire format. */
public enum OperatorJob {
  IDS,
  EVENTS,
  SNAPSHOTS,
  STATE,
  SIZES,
  STORAGE,
  END,
  PROJECTIONS,
  PAUSE,
  RESUME,
  SKIP,
  RESET,
  ERASE,
  /** This job and the following ones apply only to the receiving node. */
  REPORT,
  PURGE_STORES,
  PURGE_LOG,
  STOP_ENTITIES;

  public FieldTree request() {
    return FieldTree.EMPTY.with("job", name());
  }

  static OperatorJob of(FieldTree request) {
    String name = request.text("job");
    return Stream.of(values())
        .filter(job -> job.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new JournalAdminException(
                "This node does not know the request " + name + ". Upgrade it.", false));
  }

  boolean changesData() {
    return EnumSet.range(PAUSE, ERASE).contains(this);
  }
}
