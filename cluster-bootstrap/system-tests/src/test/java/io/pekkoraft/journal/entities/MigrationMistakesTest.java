package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static io.pekkoraft.journal.entities.MigrationTest.interruptAt;
import static io.pekkoraft.journal.entities.MigrationTest.jdbc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.cluster.config.PluginReport;
import io.pekkoraft.downing.actor.Downing;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.group.JournalGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests imports and exports that are misconfigured, interrupted or repeated. */
@Tag("slow")
class MigrationMistakesTest {
  private final JdbcDatabase database;
  private final Systems systems;

  MigrationMistakesTest(@TempDir Path directory) throws IOException {
    database = new JdbcDatabase();
    systems = new Systems(directory, "a");
  }

  private ActorSystem<?> start() throws Exception {
    return ready(systems.start("a", PATIENT + database.config()));
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  @Test
  void the_error_for_a_wrong_database_includes_the_message_from_the_jdbc_driver() throws Exception {
    String wrong =
        """
        pekko-persistence-jdbc.shared-databases.slick.db {
          url = "jdbc:h2:mem:typo;IFEXISTS=TRUE"
          connectionTimeout = 20 s
        }
        """;
    ActorSystem<?> system = ready(systems.start("a", PATIENT + database.config() + wrong));
    assertThatThrownBy(jdbc(system)::importAll)
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("could not connect", "jdbc-journal", "mem:typo\" not found");
  }

  @Test
  void the_error_for_a_plugin_without_a_database_explains_how_to_exclude_it() throws Exception {
    String unused = "jdbc-durable-state-store.use-shared-db = null";
    ActorSystem<?> system = ready(systems.start("a", PATIENT + database.config() + unused));
    assertThatThrownBy(jdbc(system)::importAll)
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("jdbc-durable-state-store", "write none");
  }

  @Test
  void the_import_command_reports_its_progress_and_does_not_wait_to_join_a_pekko_cluster()
      throws Exception {
    database.addEvents(3, "'Diary|1'", "n", "'.'");
    String node =
        """
        include classpath("pekko-raft-cluster.conf")
        pekko.actor.provider = cluster
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { id = a, data-dir = "%s" }
        """
            .formatted(systems.port("a"), systems.data("a"));
    Config config =
        ConfigFactory.load(
            ConfigFactory.parseString(PATIENT + database.config() + node + systems.members("a")));
    String command = "import --system shop --journal jdbc-journal --snapshots none --states none";
    StringWriter out = new StringWriter();

    Runnable migrate =
        () -> MigrateJournal.run(() -> config, new PrintWriter(out), command.split(" "));
    List<String> logged =
        Warnings.withInfo(
            Downing.class, () -> assertThat(Warnings.of(PluginReport.class, migrate)).isEmpty());

    assertThat(logged).noneMatch(line -> line.contains("has not joined a Cluster"));
    assertThat(out.toString())
        .containsSubsequence("Waiting for the members", "Connecting to", "compared 3 events");
  }

  @Test
  void a_new_journal_still_accepts_an_import_after_a_failed_export_and_an_unlock()
      throws Exception {
    ActorSystem<?> system = start();
    database.addEvents(3, "'Diary|1'", "n", "'.'");
    assertThatThrownBy(jdbc(system)::exportAll).isInstanceOf(OperatorException.class);
    JournalMigration.unlock(system);
    assertThat(jdbc(system).importAll().events()).isEqualTo(3);
  }

  @Test
  void a_repeated_export_does_not_bring_back_rows_that_the_application_has_deleted()
      throws Exception {
    ActorSystem<?> system = start();
    await(new Note(system, "1").append("kept"));
    await(new Note(system, "2").append("deleted"));
    jdbc(system).exportAll();
    database.sql("DELETE FROM durable_state WHERE persistence_id = 'Note|2'");

    assertThatThrownBy(jdbc(system)::exportAll).hasMessageContaining("not empty");
    assertThat(database.sql("SELECT persistence_id FROM durable_state")).containsExactly("Note|1");
    assertThatThrownBy(() -> await(JournalGroup.of(system).clients().all().get(0).open("Diary|1")))
        .hasMessageContaining("locked");
  }

  @Test
  void a_batch_whose_tags_are_rejected_leaves_no_events_behind() throws Exception {
    ActorSystem<?> system = start();
    await(new Diary(system, "1").append("a", "b", "c"));
    database.sql("ALTER TABLE event_tag ADD CONSTRAINT no_tags CHECK (tag = '')");
    assertThatThrownBy(jdbc(system)::exportAll).hasMessageContaining("no_tags");
    assertThat(database.sql("SELECT COUNT(*) FROM event_journal")).containsExactly("0");

    database.sql("ALTER TABLE event_tag DROP CONSTRAINT no_tags");
    JournalMigration.Report report = jdbc(system).exportAll();
    String last =
        database.sql("SELECT ordering FROM event_journal WHERE sequence_number = 3").get(0);
    assertThat(report.notes().toString())
        .contains("for events is " + last + ".", "for durable states is 0.");
  }

  @Test
  void an_interrupted_export_does_not_continue_in_tables_with_other_data() throws Exception {
    ActorSystem<?> system = start();
    await(new Diary(system, "1").append("a", "b", "c"));
    assertThatThrownBy(jdbc(system).onProgress(interruptAt(0))::exportAll)
        .hasMessage("interrupted");
    database.addEvents(1, "'Diary|1'", "n", "'other'");

    assertThatThrownBy(jdbc(system)::exportAll).hasMessageContaining("has not written");
    assertThat(database.sql("SELECT COUNT(*) FROM event_journal")).containsExactly("1");

    database.sql("DELETE FROM event_journal");
    assertThat(jdbc(system).exportAll().events()).isEqualTo(3);
  }
}
