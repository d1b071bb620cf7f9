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

/**
 * One {@link Import} or {@link Export}, with the steps that they share: locking the replicated
 * journal, copying, and comparing.
 */
public final class MigrationRun implements AutoCloseable {
  private static final int PROGRESS_EVERY = 1000;
  static final String EVENTS = "events";

  /** One kind of data, in the replicated journal and in the other plug-in. */
  record Part(String name, Items own, OtherStore other) {}

  final JournalClients clients;
  private final PartitionLocks locks;
  final RaftReader raft;
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<Class<?>, Long> copied = new HashMap<>();
  private MigrationLock lock = MigrationLock.INITIAL;

  public MigrationRun(ActorSystem<?> system) {
    this.clients = JournalGroup.of(system).separateClients();
    this.locks = new PartitionLocks(clients.all());
    this.raft = new RaftReader(clients);
  }

  public JournalMigration.Report importAll(MigrationPlan plan) {
    return new Import(this, plan).perform();
  }

  public JournalMigration.Report exportAll(MigrationPlan plan) {
    return new Export(this, plan).perform();
  }

  public void unlock() {
    lock = locks.read();
    if (lock.mode() == Mode.IMPORT && !hasImportedNothing()) {
      throw OperatorException.refused(
          "an import has not finished, so the journal is incomplete. Run the import again, or"
              + " begin with empty data directories.");
    }
    changeLock(Mode.OPEN, "");
  }

  /**
   * Unlocks the journal if it is empty and its {@link MigrationLock} has not changed since the
   * given generation.
   */
  void unlockIfEmpty(long generation) {
    lock = locks.read();
    if (lock.generation() == generation && hasImportedNothing()) {
      changeLock(Mode.OPEN, "");
    }
  }

  /**
   * Returns whether the journal is empty. A write of an earlier import may still be in flight. So
   * this method locks the journal anew, which makes the journal refuse such writes, and then checks
   * a second time.
   */
  private boolean hasImportedNothing() {
    if (!raft.isEmpty()) {
      return false;
    }
    changeLock(Mode.IMPORT, lock.other());
    return raft.isEmpty();
  }

  MigrationLock lock() {
    return lock;
  }

  void note(String note) {
    notes.add(note);
  }

  /** Returns how many items of a kind were copied. */
  long copied(Class<? extends Item> kind) {
    return copied.entrySet().stream()
        .filter(it -> kind.isAssignableFrom(it.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  List<Part> parts(MigrationPlan plan, OtherStores stores, Items states) {
    List<Part> parts = new ArrayList<>();
    named(plan.journal())
        .ifPresent(id -> parts.add(new Part(EVENTS, raft::events, stores.events(id))));
    named(plan.snapshots())
        .ifPresent(id -> parts.add(new Part("snapshots", raft::snapshots, stores.snapshots(id))));
    named(plan.states())
        .ifPresent(id -> parts.add(new Part("durable states", states, stores.states(id))));
    return parts;
  }

  static Optional<String> named(String plugin) {
    return Optional.of(plugin).filter(id -> !id.equals(JournalMigration.NONE));
  }

  void readLock(Mode wanted, MigrationPlan plan) {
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

  void changeLock(Mode mode, String other) {
    lock = locks.change(mode, other);
  }

  static void compare(MigrationPlan plan, Part part, Items source, Items target) {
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

  Items copying(MigrationPlan plan, Part part, Items items) {
    return mapped(
        reported(plan, "copying " + part.name, items),
        item -> {
          copied.merge(item.getClass(), 1L, Long::sum);
          return item;
        });
  }

  static Items reported(MigrationPlan plan, String step, Items items) {
    return receiver -> {
      AtomicLong count = new AtomicLong();
      plan.progress().accept(step, 0L);
      items.forEach(item -> {
        receiver.accept(item);
        if (count.incrementAndGet() % PROGRESS_EVERY == 0) {
          plan.progress().accept(step, count.get());
        }
      });
    };
  }

  static Items mapped(Items items, UnaryOperator<Item> change) {
    return receiver -> items.forEach(item -> receiver.accept(change.apply(item)));
  }

  JournalMigration.Report report() {
    return new JournalMigration.Report(
        copied(Item.Event.class),
        copied(Item.Highest.class),
        copied(Item.Snapshot.class),
        copied(Item.State.class),
        List.copyOf(notes));
  }

  @Override
  public void close() {
    clients.close();
  }
}
