package io.pekkoraft.product;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.JournalGroup;

/** Tells whether an entity may have failed because its partition has refused new data. */
final class FullJournal {
  private final Run run;
  private final JournalClient client;
  private final long refusedBefore;

  FullJournal(Run run, AppProcess process, String id) {
    this.run = run;
    this.client = JournalGroup.of(process.system).clients().of(id);
    this.refusedBefore = client.failures(Reason.FULL);
  }

  boolean hasRefused() {
    if (client.failures(Reason.FULL) == refusedBefore) {
      return false;
    }
    run.story.reached(Situation.JOURNAL_FULL);
    return run.mix.names().contains(LowDisksOperation.NAME)
        || run.mix.names().contains(DiskFaults.FULL);
  }
}
