package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.JournalMigration.NONE;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftReadJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.serialization.Snapshot;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import through Pekko's plugin API never silently drops or duplicates an item. */
@Tag("slow")
@Tag("pekko-internals")
class ImportGapsTest {
  private static final String LOCAL = "pekko.persistence.snapshot-store.local";

  private final Path directory;
  private final JdbcDatabase database;
  private final Systems systems;
  private final String settings;
  private final ActorSystem<?> system;

  ImportGapsTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    database = new JdbcDatabase();
    systems = new Systems(directory, "a");
    settings =
        PATIENT
            + database.config()
            + "jdbc-journal.dao = \"%s\"\n%s.dir = \"%s\"\n"
                .formatted(MigrationTest.OwnDao.class.getName(), LOCAL, directory.resolve("old"));
    system = ready(systems.start("a", settings));
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  private JournalMigration migration(String snapshots) {
    return JournalMigration.of(system, "jdbc-journal", snapshots, NONE)
        .persistenceIds(List.of("Diary|1"))
        .tagger((id, event) -> Set.of("t"));
  }

  private List<String> tagged() throws Exception {
    return await(
        RaftReadJournal.get(system)
            .currentEventsByTag("t", Offset.noOffset())
            .map(it -> "'" + it.persistenceId() + "' " + it.sequenceNr())
            .runWith(Sink.seq(), system));
  }

  private void addLocalSnapshot(long number, String state, boolean isReadable) throws IOException {
    byte[] bytes = SerializationExtension.get(system).serialize(new Snapshot(state)).get();
    if (!isReadable) {
      bytes[4] = 99; // the id of a serializer that this process lacks
    }
    Path old = Files.createDirectories(directory.resolve("old"));
    Files.write(old.resolve("snapshot-Diary%7C1-" + number + "-1000"), bytes);
  }

  @Test
  void an_offset_of_the_old_journal_is_rejected_even_if_the_import_began_right_after_startup()
      throws Exception {
    database.addEvents(2, "'Diary|1'", "n", "'.'");
    systems.kill("a");
    Files.move(systems.data("a"), directory.resolve("earlier"));
    ActorSystem<?> fresh = systems.start("a", settings);
    JournalMigration migration =
        JournalMigration.of(fresh, "jdbc-journal", NONE, NONE).persistenceIds(List.of("Diary|1"));
    ready(fresh);

    migration.tagger((id, event) -> Set.of("t")).importAll();

    var query = RaftReadJournal.get(fresh).currentEventsByTag("t", Offset.sequence(1));
    assertThatThrownBy(() -> await(query.runWith(Sink.seq(), fresh)))
        .hasMessageContaining("before the import");
  }

  /**
   * Pekko's local snapshot store, like Cassandra's, returns an older snapshot if it cannot load the
   * newest one.
   */
  @Test
  void an_unreadable_newest_snapshot_fails_the_import() throws Exception {
    database.addEvents(1, "'Diary|1'", "5", "'e'"); // the events up to 4 are deleted
    addLocalSnapshot(2, "ab", true);
    addLocalSnapshot(4, "abcd", false);

    assertThatThrownBy(migration(LOCAL).skipUnreadable()::importAll)
        .hasMessageContaining("the newest snapshot of 'Diary|1'");
  }

  @Test
  void an_older_snapshot_that_cannot_be_read_is_left_out_only_on_request() throws Exception {
    addLocalSnapshot(2, "ab", false);
    addLocalSnapshot(4, "abcd", true);

    assertThatThrownBy(migration(LOCAL)::importAll).hasMessageContaining("--skip-unreadable");
    assertThat(migration(LOCAL).skipUnreadable().importAll().notes().toString())
        .contains("the snapshots of 'Diary|1' below 4");
  }

  /**
   * SQL Server and older MySQL collations ignore trailing blanks. The test imitates them with a
   * CHAR column.
   */
  @Test
  void each_event_is_imported_once_from_a_source_that_ignores_trailing_blanks() throws Exception {
    database.sql("ALTER TABLE event_journal ALTER COLUMN persistence_id SET DATA TYPE CHAR(7)");
    database.addEvents(2, "'Diary|1'", "n", "'.'");
    Path ids = Files.writeString(directory.resolve("ids.txt"), "Diary|1   \n");

    migration(NONE).persistenceIdsFrom(ids).importAll();

    assertThat(tagged()).containsExactly("'Diary|1' 1", "'Diary|1' 2");
  }

  @Test
  void the_earlier_events_are_imported_if_only_the_last_event_is_unreadable() throws Exception {
    database.addEvents(3, "'Diary|1'", "n", "'.'");
    database.sql("UPDATE event_journal SET event_ser_id = 99 WHERE sequence_number = 3");
    addLocalSnapshot(3, "abc", true);

    migration(LOCAL).skipUnreadable().importAll();

    assertThat(tagged()).containsExactly("'Diary|1' 1", "'Diary|1' 2");
    assertThat(await(new Diary(system, "1").append("d"))).isEqualTo("abcd");
  }
}
