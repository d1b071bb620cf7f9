package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/** One import or export: it locks the replicated journal, copies, and compares. */
public final class MigrationRun implements AutoCloseable {
  private static final int PROGRESS_EVERY = 1000;
  private static final String EVENTS = "events";

  /** One kind of data, in the replicated journal and in the other plug-in. */
  private record Part(String name, Items own, OtherStore other) {}

  private final JournalClients clients;
  private final PartitionLocks locks;
  private final RaftReader raft;
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<Class<?>, Long> copied = new HashMap<>();
  private MigrationLock lock = MigrationLock.INITIAL;

  public MigrationRun(ActorSystem<?> system) {
    this.clients = JournalGroup.of(system).separateClients();
    this.locks = new PartitionLocks(clients.all());
    this.raft = new RaftReader(clients);
  }

  public JournalMigration.Report importAll(MigrationPlan plan) {
    try (OtherStores stores = new OtherStores(plan, true, raft)) {
      List<Part> parts = parts(plan, stores, raft::states);
      readLock(Mode.IMPORT, plan);
      changeLock(Mode.IMPORT, plan.plugins());
      for (Part part : parts) {
        new RaftWriter(clients).write(copying(plan, part, part.other));
        if (part.other instanceof PluginEvents || part.other instanceof PluginStates) {
          notes.add(
              "The "
                  + part.name
                  + " have new offsets and were copied id by id. Reset the offsets of"
                  + " projections.");
        }
        if (plan.ids() == null
            && (part.other instanceof PluginEvents || part.other instanceof PluginSnapshots)) {
          notes.add(
              "Only the "
                  + part.name
                  + " of the ids that the journal lists were read. It may omit ids without"
                  + " events.");
        }
      }
      if (copied.isEmpty()) {
        throw OperatorException.refused(
            "the source is empty. Check that its settings name the right database.");
      }
      for (Part part : parts) {
        Items target = part.other.hasOffsets() ? part.own : mapped(part.own, Item::withoutStamp);
        compare(plan, part, part.other, target);
      }
      changeLock(Mode.OPEN, "");
      return report();
    }
  }

  public JournalMigration.Report exportAll(MigrationPlan plan) {
    try (OtherStores stores = new OtherStores(plan, false, raft)) {
      List<Part> parts = parts(plan, stores, states(true));
      readLock(Mode.EXPORT, plan);
      // The lock names the target only from when it is known to be empty until the copy is
      // complete.
      if (lock.other().isEmpty()) {
        lockForEmptyTarget(parts);
      }
      parts.forEach(part -> requireOnlyExportedRows(plan, part));
      changeLock(Mode.EXPORT, plan.plugins());
      for (Part part : parts) {
        part.other.write(copying(plan, part, inBestOrder(part)));
      }
      for (Part part : parts) {
        UnaryOperator<Item> comparable = item -> part.other.comparable(item.withoutStamp());
        compare(plan, part, mapped(part.own, comparable), mapped(part.other, comparable));
      }
      noteOffsets(parts);
      noteLosses(plan, parts);
      changeLock(Mode.EXPORT, ""); // fails if somebody has unlocked it meanwhile
      return report();
    }
  }

  public void unlock() {
    lock = locks.read();
    if (lock.mode() == Mode.IMPORT) {
      throw OperatorException.refused(
          "an import has not finished, so the journal is incomplete. Run the import again, or"
              + " begin with empty data directories.");
    }
    changeLock(Mode.OPEN, "");
  }

  private List<Part> parts(MigrationPlan plan, OtherStores stores, Items states) {
    List<Part> parts = new ArrayList<>();
    named(plan.journal())
        .ifPresent(id -> parts.add(new Part(EVENTS, raft::events, stores.events(id))));
    named(plan.snapshots())
        .ifPresent(id -> parts.add(new Part("snapshots", raft::snapshots, stores.snapshots(id))));
    named(plan.states())
        .ifPresent(id -> parts.add(new Part("durable states", states, stores.states(id))));
    return parts;
  }

  private static Optional<String> named(String plugin) {
    return Optional.of(plugin).filter(id -> !id.equals(JournalMigration.NONE));
  }

  private Items states(boolean withValue) {
    return receiver ->
        raft.states(
            item -> {
              if ((((Item.State) item).state().value() != null) == withValue) {
                receiver.accept(item);
              }
            });
  }

  private void readLock(Mode wanted, MigrationPlan plan) {
    lock = locks.read();
    boolean continues =
        lock.mode() == wanted && (lock.other().isEmpty() || lock.other().equals(plan.plugins()));
    if (lock.mode() != Mode.OPEN && !continues) {
      throw OperatorException.refused(
          lock.mode() == Mode.IMPORT
              ? "an import from "
                  + lock.other()
                  + " has not finished. Run it again, or begin with empty data directories."
              : "the journal is locked by an export"
                  + (lock.other().isEmpty() ? "" : " to " + lock.other())
                  + ". Unlock it first.");
    }
  }

  private void changeLock(Mode mode, String other) {
    lock = locks.change(mode, other);
  }

  private void lockForEmptyTarget(List<Part> parts) {
    Mode before = lock.mode();
    changeLock(Mode.EXPORT, "");
    for (Part part : parts) {
      part.other.forEach(
          item -> {
            changeLock(before, "");
            throw OperatorException.refused(
                "the target is not empty: it has "
                    + item.name()
                    + ". If an export to it has finished, do not repeat it. Otherwise, export into"
                    + " empty tables.");
          });
    }
  }

  /**
   * The items always come in the same order, so an interrupted export has written the first ones.
   */
  private void requireOnlyExportedRows(MigrationPlan plan, Part part) {
    long rows = part.other instanceof JdbcStore jdbc ? jdbc.tables().rows() : 0;
    if (rows == 0) {
      return;
    }
    Items expected = inBestOrder(part).range(0, rows);
    Items found = reported(plan, "checking the existing " + part.name, part.other);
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
    if (!part.name.equals(EVENTS)) {
      return part.own;
    }
    Optional<Items> ordered = part.other.hasOffsets() ? raft.eventsInOrder() : Optional.empty();
    if (ordered.isEmpty()) {
      notes.add("The events were copied id by id, so their order across ids has changed.");
    }
    return ordered.orElse(part.own);
  }

  private void noteOffsets(List<Part> parts) {
    StringBuilder note =
        new StringBuilder(
            "The target has new offsets. Set those of all projections, or they will skip events.");
    for (Part part : parts) {
      part.other
          .lastOffset()
          .ifPresent(last -> note.append(" The offset for %s is %s.".formatted(part.name, last)));
    }
    notes.add(note.toString());
  }

  private void noteLosses(MigrationPlan plan, List<Part> parts) {
    for (Part part : parts) {
      if (!part.other.hasOffsets() && !(part.other instanceof JdbcSnapshots)) {
        notes.add("The " + part.name + " may have new timestamps, and tags were not compared.");
      }
    }
    noteLeftOut("deleted durable states, whose revisions begin at 1 again", true, states(false));
    noteLeftOut(EVENTS, named(plan.journal()).isEmpty(), raft::events);
    noteLeftOut("snapshots", named(plan.snapshots()).isEmpty(), raft::snapshots);
    noteLeftOut("durable states", named(plan.states()).isEmpty(), states(true));
  }

  private void noteLeftOut(String name, boolean isLeftOut, Items items) {
    AtomicLong count = new AtomicLong();
    if (isLeftOut) {
      items.forEach(item -> count.incrementAndGet());
    }
    if (count.get() > 0) {
      notes.add("Not exported: " + count + " " + name + ".");
    }
  }

  private static void compare(MigrationPlan plan, Part part, Items source, Items target) {
    List<String> differences =
        new Comparison()
            .differences(
                reported(plan, "checking the source's " + part.name, source),
                reported(plan, "checking the target's " + part.name, target));
    if (!differences.isEmpty()) {
      throw OperatorException.failed(
          "the copy differs from its source: "
              + String.join("; ", differences)
              + ". Stop everything that still writes, and run the migration again. If the"
              + " difference remains, begin with an empty target.");
    }
  }

  private Items copying(MigrationPlan plan, Part part, Items items) {
    return mapped(
        reported(plan, "copying " + part.name, items),
        item -> {
          copied.merge(item.getClass(), 1L, Long::sum);
          return item;
        });
  }

  private static Items reported(MigrationPlan plan, String step, Items items) {
    return receiver -> {
      AtomicLong count = new AtomicLong();
      plan.progress().accept(step, 0L);
      items.forEach(
          item -> {
            receiver.accept(item);
            if (count.incrementAndGet() % PROGRESS_EVERY == 0) {
              plan.progress().accept(step, count.get());
            }
          });
    };
  }

  private static Items mapped(Items items, UnaryOperator<Item> change) {
    return receiver -> items.forEach(item -> receiver.accept(change.apply(item)));
  }

  private JournalMigration.Report report() {
    return new JournalMigration.Report(
        copied.getOrDefault(Item.Event.class, 0L),
        copied.getOrDefault(Item.Highest.class, 0L),
        copied.getOrDefault(Item.Snapshot.class, 0L),
        copied.getOrDefault(Item.State.class, 0L),
        List.copyOf(notes));
  }

  @Override
  public void close() {
    clients.close();
  }
}
