package io.pekkoraft.product;

import java.time.Duration;

/**
 * Takes backups on all members. Each backup must contain every write that was confirmed before the
 * backup began.
 */
record BackupWorkload(Run run) implements Workload {

  @Override
  public void start(AppProcess process) {
    if (process.node.hasState()) {
      process.every(3_000, () -> backUp(process));
    }
  }

  private void backUp(AppProcess process) {
    long confirmed = run.history.era().confirmedIndex;
    process.then(
        process
            .member(Group.LEDGER)
            .backup(run.files.newPath(), Duration.ofSeconds(2))
            .exceptionally(failure -> -1L),
        index -> {
          if (index >= 0) {
            run.story.reached(Situation.BACKUP_WRITTEN);
            run.require(
                index >= confirmed,
                Invariant.BACKUP_IS_COMPLETE,
                () ->
                    "a backup at " + process.node + " ends at " + index + ", not at " + confirmed);
          }
        });
  }
}
