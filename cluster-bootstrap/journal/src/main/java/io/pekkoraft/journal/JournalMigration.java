package io.pekkoraft.journal;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.migration.ListedIds;
import io.pekkoraft.journal.migration.MigrationPlan;
import io.pekkoraft.journal.migration.MigrationRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Imports the data of other Pekko Persistence plug-ins into the replicated journal, or exports it
 * to them. The application must be stopped, and the journal must be {@linkplain
 * RaftJournal#whenReady() ready}. {@code docs/journal-migration.md} has the procedure. An instance
 * is not thread-safe, and a migration blocks its thread, so do not run one in an actor.
 *
 * <pre>{@code
 * JournalMigration.of(system, "jdbc-journal", "jdbc-snapshot-store", JournalMigration.NONE)
 *     .importAll();
 * }</pre>
 */
@StableApi
public final class JournalMigration {
  /** The plug-in id to pass if the application does not use that kind of plug-in. */
  public static final String NONE = "none";

  /**
   * Describes what the destination of a successful migration contains.
   *
   * @param emptiedIds the number of persistence ids whose events are all deleted, so that only
   *     their highest sequence number was copied
   * @param notes messages about data that could not be migrated, and about remaining manual steps
   */
  public record Report(
      long events, long emptiedIds, long snapshots, long states, List<String> notes) {}

  private final ActorSystem<?> system;
  private final String journal;
  private final String snapshots;
  private final String states;
  private @Nullable String query;
  private @Nullable ListedIds ids;
  private boolean allowsMissingIds;
  private boolean skipsUnreadable;
  private @Nullable BiFunction<String, Object, Set<String>> tagger;
  private BiConsumer<String, Long> progress = (step, items) -> {};

  private JournalMigration(ActorSystem<?> system, String journal, String snapshots, String states) {
    this.system = Objects.requireNonNull(system, "system");
    this.journal = Objects.requireNonNull(journal, "journal");
    this.snapshots = Objects.requireNonNull(snapshots, "snapshots");
    this.states = Objects.requireNonNull(states, "states");
  }

  /**
   * Creates a migration. The strings are the plug-in ids of the other journal, snapshot store and
   * durable-state store, or {@link #NONE}.
   */
  public static JournalMigration of(
      ActorSystem<?> system, String journal, String snapshots, String states) {
    return new JournalMigration(system, journal, snapshots, states);
  }

  /**
   * Sets the read journal whose {@code currentPersistenceIds} are imported. It also supplies the
   * timestamps of events if the source replays events without them. Not needed for JDBC.
   */
  public JournalMigration query(String pluginId) {
    this.query = Objects.requireNonNull(pluginId, "pluginId");
    return this;
  }

  /**
   * Sets the persistence ids to import, as an alternative to {@link #query}. The list must have no
   * duplicates, and is iterated several times. An import from JDBC ignores it. The import is
   * refused if the source has no data for one of the ids.
   */
  public JournalMigration persistenceIds(Iterable<String> all) {
    this.ids = ListedIds.of(Objects.requireNonNull(all, "all"));
    return this;
  }

  /**
   * Reads the {@link #persistenceIds} from a file that has one id on each line. Blanks and double
   * quotes may surround an id. The file is in UTF-8, or in UTF-16 with a byte order mark.
   *
   * @throws io.pekkoraft.cluster.OperatorException if the file cannot be read
   */
  public JournalMigration persistenceIdsFrom(Path file) {
    this.ids = ListedIds.read(file);
    return this;
  }

  /**
   * Lets an import continue if the source has no data for some listed ids. The report names those
   * ids.
   */
  public JournalMigration allowMissingIds() {
    this.allowsMissingIds = true;
    return this;
  }

  /**
   * Lets an import leave out events and older snapshots that the source cannot deserialize,
   * provided that the newest snapshot of the same persistence id supersedes them. The report names
   * the items that were left out. An import from JDBC's default tables does not need this option,
   * because it copies the bytes without deserializing them.
   */
  public JournalMigration skipUnreadable() {
    this.skipsUnreadable = true;
    return this;
  }

  /**
   * Sets the function that computes the tags of an imported event or state from its persistence id
   * and its stored object. An import from any plug-in other than JDBC needs this function to keep
   * the tags, because Pekko has no API for reading them.
   */
  public JournalMigration tagger(BiFunction<String, Object, Set<String>> tags) {
    this.tagger = Objects.requireNonNull(tags, "tags");
    return this;
  }

  /**
   * Sets a listener that receives the name of the current step and the number of items processed.
   * It is called at the start of each step and after every 1,000 items.
   */
  public JournalMigration onProgress(BiConsumer<String, Long> listener) {
    this.progress = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Copies everything into an unused replicated journal, and compares the copy with the source.
   * Once copying has begun, the journal rejects the application's requests until an import
   * succeeds. After a failure, call this method again.
   *
   * @throws io.pekkoraft.cluster.OperatorException if the import is refused, fails or finds a
   *     difference
   */
  public Report importAll() {
    try (MigrationRun run = new MigrationRun(system)) {
      return run.importAll(plan());
    }
  }

  /**
   * Copies everything from the replicated journal into the other plug-ins, which must be empty, and
   * compares the copy with the source. The replicated journal refuses writes from then on, until
   * {@link #unlock}. After a failure, call this method again.
   *
   * @throws io.pekkoraft.cluster.OperatorException if the export is refused, fails or finds a
   *     difference
   */
  public Report exportAll() {
    try (MigrationRun run = new MigrationRun(system)) {
      return run.exportAll(plan());
    }
  }

  /**
   * Lets the application use the replicated journal again after a finished or abandoned export, or
   * after an import that was killed before it had copied anything.
   */
  public static void unlock(ActorSystem<?> system) {
    try (MigrationRun run = new MigrationRun(system)) {
      run.unlock();
    }
  }

  private MigrationPlan plan() {
    return new MigrationPlan(
        system,
        journal,
        snapshots,
        states,
        query,
        ids,
        allowsMissingIds,
        skipsUnreadable,
        tagger,
        progress);
  }
}
