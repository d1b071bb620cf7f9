package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.JournalMigration.NONE;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static io.pekkoraft.journal.entities.MigrationTest.jdbc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.jdbc.journal.JdbcAsyncWriteJournal;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Function1;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** An import or export preserves as much data as possible, and reports anything that it omits. */
@Tag("slow")
@Tag("pekko-internals")
class MigrationLossesTest {
  private static final String THROUGH_PEKKO =
      "jdbc-journal.dao = \"" + MigrationTest.OwnDao.class.getName() + "\"\n";

  private final Path directory;
  private final JdbcDatabase database;
  private final Systems systems;

  MigrationLossesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    database = new JdbcDatabase();
    systems = new Systems(directory, "a");
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  private ActorSystem<?> start(String settings) throws Exception {
    return ready(systems.start("a", PATIENT + database.config() + settings));
  }

  private static JournalMigration listed(ActorSystem<?> system, String... ids) {
    return JournalMigration.of(system, "jdbc-journal", "jdbc-snapshot-store", NONE)
        .persistenceIds(List.of(ids))
        .tagger((id, event) -> Set.of());
  }

  private static List<EventEnvelope> events(ActorSystem<?> system, String id) throws Exception {
    return await(
        RaftReadJournal.get(system)
            .currentEventsByPersistenceId(id, 0, Long.MAX_VALUE)
            .runWith(Sink.seq(), system));
  }

  @Test
  void a_failed_command_reports_its_reason_and_exit_code_even_with_exit_jvm_on() throws Exception {
    String exits =
        """
        pekko.coordinated-shutdown {
          exit-jvm = on
          reason-overrides."org.apache.pekko.actor.CoordinatedShutdown$ActorSystemTerminateReason$".exit-jvm = on
        }
        """;
    Config config = start("").settings().config();
    systems.kill("a");
    Path file = directory.resolve("application.conf");
    String rendered = config.root().render(ConfigRenderOptions.concise());
    Files.writeString(file, rendered.substring(1, rendered.length() - 1) + "\n" + exits);

    Program.Ended ended =
        Program.java(MigrateJournal.class, "-XX:TieredStopAtLevel=1", "-Dconfig.file=" + file)
            .with("export", "--system", Systems.NAME)
            .with("--journal", "typo", "--snapshots", NONE, "--states", NONE)
            .run();

    assertThat(ended.output()).contains("Failed: 'typo' is not the id of another plugin");
    assertThat(ended.exitCode()).isEqualTo(OperatorException.CONFIGURATION);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void an_import_that_has_copied_nothing_leaves_the_journal_unlocked(int partitions)
      throws Exception {
    ActorSystem<?> system = start("pekko-raft.journal.partitions = " + partitions);
    assertThatThrownBy(jdbc(system)::importAll).hasMessageContaining("source is empty");
    database.addEvents(1, "'Diary|1'", "1", "REPEAT('x', 2000000)");
    assertThatThrownBy(jdbc(system)::importAll).hasMessageContaining("max-command-bytes");

    assertThat(await(JournalGroup.of(system).clients().of("Diary|1").open("Diary|1"))).isZero();
  }

  @Test
  void unlock_succeeds_if_an_import_was_killed_before_its_first_write() throws Exception {
    ActorSystem<?> system = start("");
    try (JournalClients killed = JournalGroup.of(system).separateClients()) {
      await(killed.all().get(0).migrate(new ChangeLock(0, Mode.IMPORT, "other")));
    }

    JournalMigration.unlock(system);
    assertThat(await(new Diary(system, "1").append("a"))).isEqualTo("a");
  }

  @Test
  void an_import_reports_listed_ids_that_are_missing_from_the_source() throws Exception {
    ActorSystem<?> system = start(THROUGH_PEKKO);
    database.addEvents(2, "'Diary|1'", "n", "'.'");
    addSnapshot("Diary|only a snapshot", 5, "state");
    JournalMigration migration =
        listed(system, "Diary|1", "Dairy|2", "Diary|only a snapshot", "100%");

    assertThatThrownBy(migration::importAll)
        .hasMessageContainingAll("'Dairy|2'", "'100%'", "--allow-missing-ids")
        .hasMessageNotContaining("Diary|");
    JournalMigration.Report report = migration.allowMissingIds().importAll();
    assertThat(report.events()).isEqualTo(2);
    assertThat(report.notes().toString()).contains("'Dairy|2'", "'100%'");
  }

  @Test
  void unreadable_events_are_skipped_only_on_request_and_only_if_a_snapshot_covers_them()
      throws Exception {
    ActorSystem<?> system = start(THROUGH_PEKKO);
    database.addEvents(70, "'Diary|1'", "n", "'.'");
    database.sql("UPDATE event_journal SET event_ser_id = 99 WHERE sequence_number IN (2, 68)");
    addSnapshot("Diary|1", 67, "old");
    JournalMigration migration = listed(system, "Diary|1");

    assertThatThrownBy(migration::importAll)
        .hasMessageContainingAll("event 2 of 'Diary|1'", "--skip-unreadable");
    assertThatThrownBy(migration.skipUnreadable()::importAll)
        .hasMessageContainingAll("event 68 of 'Diary|1'", "No snapshot replaces it");
    addSnapshot("Diary|1", 68, "new");
    assertThat(migration.importAll().notes())
        .contains("Not imported: 2 unreadable events of 'Diary|1', from number 2 to 68.");
    assertThat(events(system, "Diary|1")).hasSize(68);
    assertThat(await(new Diary(system, "1").append("!"))).isEqualTo("new..!");
  }

  private void addSnapshot(String id, long sequenceNr, String state) {
    database.sql(
        """
        INSERT INTO snapshot (persistence_id, sequence_number, created, snapshot_ser_id,
          snapshot_ser_manifest, snapshot_payload) VALUES ('%s', %d, 1, 20, '', %s)
        """
            .formatted(id, sequenceNr, JdbcDatabase.bytes("'" + state + "'")));
  }

  /** Replays events without their timestamps, as the journals for R2DBC and Cassandra do. */
  public static final class Timeless extends JdbcAsyncWriteJournal {
    public Timeless(Config config) {
      super(config);
    }

    @Override
    public Future<BoxedUnit> asyncReplayMessages(
        String id, long from, long to, long max, Function1<PersistentRepr, BoxedUnit> receiver) {
      return super.asyncReplayMessages(
          id, from, to, max, event -> receiver.apply(event.withTimestamp(0)));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timestamps_are_taken_from_the_read_journal_or_reported_as_lost(boolean hasQuery)
      throws Exception {
    ActorSystem<?> system =
        start(THROUGH_PEKKO + "jdbc-journal.class = \"" + Timeless.class.getName() + "\"");
    database.addEvents(2, "'Diary|1'", "n", "'.'");
    JournalMigration migration = listed(system, "Diary|1");

    List<String> notes =
        (hasQuery ? migration.query("jdbc-read-journal") : migration).importAll().notes();

    assertThat(events(system, "Diary|1"))
        .extracting(EventEnvelope::timestamp)
        .isEqualTo(hasQuery ? List.of(1001L, 1002L) : List.of(0L, 0L));
    assertThat(notes.toString().contains("dated 1970")).isEqualTo(!hasQuery);
  }

  /** Keeps only the last saved snapshot of each persistence id, as the store for R2DBC does. */
  public static final class OneForEachId extends SnapshotStore {
    private final Map<String, SelectedSnapshot> stored = new HashMap<>();

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(
        String id, SnapshotSelectionCriteria criteria) {
      return Futures.successful(
          Optional.ofNullable(stored.get(id))
              .filter(it -> it.metadata().sequenceNr() <= criteria.maxSequenceNr()));
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
      stored.put(metadata.persistenceId(), new SelectedSnapshot(metadata, snapshot));
      return Futures.successful(null);
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
      return Futures.failed(new UnsupportedOperationException());
    }

    @Override
    public Future<Void> doDeleteAsync(String id, SnapshotSelectionCriteria criteria) {
      return Futures.failed(new UnsupportedOperationException());
    }
  }

  @Test
  void an_export_to_a_store_with_one_snapshot_for_each_id_keeps_the_newest() throws Exception {
    ActorSystem<?> system = start("single.class = \"" + OneForEachId.class.getName() + "\"");
    Diary diary = new Diary(system, "1", RetentionCriteria.snapshotEvery(1, 5));
    await(diary.append("a"));
    await(diary.append("b"));
    await(diary.read());

    assertThat(JournalMigration.of(system, NONE, "single", NONE).exportAll().notes().toString())
        .contains("only the newest");
  }
}
