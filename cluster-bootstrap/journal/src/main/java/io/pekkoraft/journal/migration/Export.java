package io.pekkoraft.journal.migration;

import static io.pekkoraft.journal.migration.MigrationRun.EVENTS;
import static io.pekkoraft.journal.migration.MigrationRun.mapped;
import static io.pekkoraft.journal.migration.MigrationRun.named;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.migration.MigrationRun.Part;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Copies the journal's data to other persistence plugins, whose stores must be empty. The journal
 * stays locked afterwards.
 */
final class Export {
  private final MigrationRun run;
  private final MigrationPlan plan;
  private final RaftReader raft;

  Export(MigrationRun run, MigrationPlan plan) {
    this.run = run;
    this.plan = plan;
    this.raft = run.raft;
  }

  JournalMigration.Report perform() {
    try (OtherStores stores = new OtherStores(plan, false, raft, run::note)) {
      List<Part> parts = run.parts(plan, stores, states(true));
      run.readLock(Mode.EXPORT, plan);
      // If the lock names the target, an earlier, unfinished export has already checked that the
      // target was empty.
      if (run.lock().other().isEmpty()) {
        lockForEmptyTarget(parts);
      }
      parts.forEach(part -> requireOnlyExportedRows(part));
      run.changeLock(Mode.EXPORT, plan.plugins());
      for (Part part : parts) {
        part.other().write(run.copying(plan, part, inBestOrder(part)));
      }
      for (Part part : parts) {
        UnaryOperator<Item> comparable = item -> part.other().comparable(item.withoutStamp());
        Items target = mapped(part.other(), comparable);
        if (keepsOnlyNewestSnapshots(part, comparable)) {
          run.note("The target keeps one snapshot for each id, so it has only the newest ones.");
        } else {
          MigrationRun.compare(plan, part, mapped(part.own(), comparable), target);
        }
      }
      noteOffsets(parts);
      noteLosses(parts);
      run.changeLock(Mode.EXPORT, ""); // fails if the journal was unlocked meanwhile
      return run.report();
    }
  }

  /** Detects a target that keeps only the newest snapshot of each id, as the R2DBC store does. */
  private boolean keepsOnlyNewestSnapshots(Part part, UnaryOperator<Item> comparable) {
    return part.other() instanceof PluginSnapshots
        && count(part.other()) < run.copied(Item.Snapshot.class)
        && new Comparison()
            .differences(
                mapped(raft::newestSnapshots, comparable), mapped(part.other(), comparable))
            .isEmpty();
  }

  private Items states(boolean withValue) {
    return receiver ->
        raft.states(item -> {
          if ((((Item.State) item).state().value() != null) == withValue) {
            receiver.accept(item);
          }
        });
  }

  private void lockForEmptyTarget(List<Part> parts) {
    Mode before = run.lock().mode();
    run.changeLock(Mode.EXPORT, "");
    for (Part part : parts) {
      part.other()
          .forEach(item -> {
            run.changeLock(before, "");
            throw OperatorException.refused(
                "the target is not empty: it has "
                    + item.name()
                    + ". If an export to it has finished, do not repeat it. Otherwise, export"
                    + " into empty tables.");
          });
    }
  }

  /**
   * Checks that the target's rows come from an interrupted export. Items are always exported in the
   * same order, so the existing rows must match the first items of this export.
   */
  private void requireOnlyExportedRows(Part part) {
    long rows = part.other() instanceof JdbcStore jdbc ? jdbc.tables().rows() : 0;
    if (rows == 0) {
      return;
    }
    Items expected = inBestOrder(part).range(0, rows);
    Items found = MigrationRun.reported(plan, "checking the existing " + part.name(), part.other());
    List<String> differences =
        new Comparison()
            .differences(mapped(expected, Item::withoutStamp), mapped(found, Item::withoutStamp));
    if (!differences.isEmpty()) {
      throw OperatorException.refused(
          "the target has rows that this export has not written: "
              + String.join("; ", differences)
              + ". Check that its settings name the right database, or export into empty tables.");
    }
  }

  private Items inBestOrder(Part part) {
    if (!part.name().equals(EVENTS)) {
      return part.own();
    }
    Optional<Items> ordered = part.other().hasOffsets() ? raft.eventsInOrder() : Optional.empty();
    if (ordered.isEmpty()) {
      run.note("The events were copied id by id, so their order across ids has changed.");
    }
    return ordered.orElse(part.own());
  }

  private void noteOffsets(List<Part> parts) {
    StringBuilder note =
        new StringBuilder(
            "The target has new offsets. Update the stored offset of every projection, or it will"
                + " skip events.");
    for (Part part : parts) {
      part.other()
          .lastOffset()
          .ifPresent(last -> note.append(" The offset for %s is %s.".formatted(part.name(), last)));
    }
    run.note(note.toString());
  }

  private void noteLosses(List<Part> parts) {
    for (Part part : parts) {
      if (!part.other().hasOffsets() && !(part.other() instanceof JdbcSnapshots)) {
        run.note("The " + part.name() + " may have new timestamps, and tags were not compared.");
      }
    }
    noteLeftOut("deleted durable states, whose revisions begin at 1 again", true, states(false));
    noteLeftOut(EVENTS, named(plan.journal()).isEmpty(), raft::events);
    noteLeftOut("snapshots", named(plan.snapshots()).isEmpty(), raft::snapshots);
    noteLeftOut("durable states", named(plan.states()).isEmpty(), states(true));
  }

  private void noteLeftOut(String name, boolean isLeftOut, Items items) {
    long count = isLeftOut ? count(items) : 0;
    if (count > 0) {
      run.note("Not exported: " + count + " " + name + ".");
    }
  }

  private static long count(Items items) {
    AtomicLong count = new AtomicLong();
    items.forEach(item -> count.incrementAndGet());
    return count.get();
  }
}
