package io.pekkoraft.journal.migration;

import static io.pekkoraft.journal.migration.MigrationRun.mapped;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.client.ConditionWait;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.migration.MigrationRun.Part;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import java.time.Duration;
import java.util.List;

/**
 * Copies the data of other plug-ins into an unused journal, which stays locked until the copy is
 * complete. Every write is idempotent, so a repeated run starts from the beginning and needs no
 * checkpoint.
 */
final class Import {
  private static final Duration VERSION_WAIT = Duration.ofSeconds(10);

  private final MigrationRun run;
  private final MigrationPlan plan;
  private final RaftReader raft;

  Import(MigrationRun run, MigrationPlan plan) {
    this.run = run;
    this.plan = plan;
    this.raft = run.raft;
  }

  JournalMigration.Report perform() {
    try (OtherStores stores = new OtherStores(plan, true, raft, run::note)) {
      List<Part> parts = run.parts(plan, stores, raft::states);
      run.readLock(Mode.IMPORT, plan);
      checkListedIds(parts);
      awaitVersion2();
      run.changeLock(Mode.IMPORT, plan.plugins());
      try {
        copyAndCompare(parts);
      } catch (RuntimeException | Error failure) {
        leaveNoEmptyLock(failure);
        throw failure;
      }
      run.changeLock(Mode.OPEN, "");
      return run.report();
    }
  }

  private void checkListedIds(List<Part> parts) {
    ListedIds ids = plan.ids();
    if (ids == null) {
      return;
    } else if (parts.stream().allMatch(part -> part.other() instanceof JdbcStore)) {
      run.note("The list of ids was not used, because the JDBC tables are copied whole.");
      return;
    }
    plan.progress().accept("looking up the listed ids", 0L);
    List<String> missing =
        ids.lookUp(id -> parts.stream().anyMatch(part -> part.other().highest(id).isPresent()));
    if (!missing.isEmpty() && !plan.allowsMissingIds()) {
      throw OperatorException.refused(
          ("the source has nothing for these listed ids:%n  '%s'%nCorrect the list and the"
                  + " source's settings, or import the other ids (--allow-missing-ids).")
              .formatted(String.join("'%n  '".formatted(), missing)));
    }
    missing.forEach(id -> run.note("The source has nothing for the listed id '" + id + "'."));
  }

  /**
   * Waits until the partitions use state machine version 2. Version 1 cannot record that the import
   * has given the items new offsets.
   */
  private void awaitVersion2() {
    for (JournalClient partition : run.clients.all()) {
      var inForce = ConditionWait.forVersion2(plan.system(), partition, VERSION_WAIT);
      if (!Blocking.await("read the replicated journal", inForce)) {
        run.note(
            "A member is down, so queries will not refuse an offset that the import has made"
                + " invalid.");
        return;
      }
    }
  }

  private void copyAndCompare(List<Part> parts) {
    for (Part part : parts) {
      new RaftWriter(run.clients).write(run.copying(plan, part, part.other()));
      noteLosses(part);
    }
    if (run.copied(Item.class) == 0) {
      throw OperatorException.refused(
          "the source is empty. Check that its settings name the right database.");
    }
    for (Part part : parts) {
      Items target =
          part.other().hasOffsets() ? part.own() : mapped(part.own(), Item::withoutStamp);
      MigrationRun.compare(plan, part, part.other(), target);
    }
  }

  private void noteLosses(Part part) {
    if (part.other() instanceof PluginEvents || part.other() instanceof PluginStates) {
      run.note(
          "The %s have new offsets and were copied id by id. Reset the offsets of projections."
              .formatted(part.name()));
    }
    if (part.other() instanceof PluginStates) {
      run.note("The source gives no times for durable states, so they are dated 1970.");
    }
    if (plan.ids() == null
        && (part.other() instanceof PluginEvents || part.other() instanceof PluginSnapshots)) {
      run.note(
          "Only the "
              + part.name()
              + " of the ids that the source journal lists were read. That list may omit ids"
              + " without events.");
    }
  }

  /**
   * Unlocks the journal if nothing was copied. This uses a new {@link MigrationRun}, which takes
   * over the lock, so that delayed writes of the failed run are rejected.
   */
  private void leaveNoEmptyLock(Throwable failure) {
    try (MigrationRun next = new MigrationRun(plan.system())) {
      next.unlockIfEmpty(run.lock().generation());
    } catch (OperatorException stillLocked) {
      failure.addSuppressed(stillLocked);
    }
  }
}
