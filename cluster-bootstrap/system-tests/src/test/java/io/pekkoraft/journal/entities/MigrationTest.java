package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.JournalMigration.NONE;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.member;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.group.JournalGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.jdbc.config.JournalConfig;
import org.apache.pekko.persistence.jdbc.journal.dao.DefaultJournalDao;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports and exports with real actor systems, RocksDB and a {@link JdbcDatabase}. */
@Tag("slow")
@Tag("pekko-internals")
class MigrationTest {
  private static final String REDIRECTED =
      "jdbc-read-journal "
          + ConfigFactory.load(
                  ConfigFactory.parseString("jdbc-read-journal = ${pekko-raft.journal.query}"))
              .getValue("jdbc-read-journal")
              .render();
  private static final String ADAPTERS =
      """
      {
        event-adapters.mark = "io.pekkoraft.journal.entities.MigrationTest$Marking"
        event-adapter-bindings { "java.lang.String" = mark }
      }
      """;
  private static final String ALL_COLUMNS =
      """
      SELECT persistence_id, sequence_number, writer, write_timestamp, adapter_manifest, event_ser_id,
        event_ser_manifest, event_payload, meta_ser_id, meta_payload, tag
      FROM event_journal LEFT JOIN event_tag ON event_id = ordering WHERE NOT deleted
      ORDER BY ordering, tag
      """;

  @TempDir Path directory;
  private final JdbcDatabase source;

  MigrationTest() throws IOException {
    source = new JdbcDatabase();
  }

  @Test
  void an_application_moves_from_jdbc_and_back_and_its_projection_continues() throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> old = systems.start("a", source.asDefault());
      source.sql("CREATE TABLE seen (n SERIAL, item VARCHAR(99))");
      await(JdbcProjection.createTablesIfNotExists(source::session, old));
      await(new Diary(old, "1").append("a", "b"));
      project(old, "a", "b");
      systems.kill("a");

      old = systems.start("a", source.asDefault());
      await(new Diary(old, "1").append("c"));
      Diary shortened =
          new Diary(old, "2", RetentionCriteria.snapshotEvery(1, 1).withDeleteEventsOnSnapshot());
      await(shortened.append("d"));
      await(shortened.append("e"));
      await(shortened.deletedTo());
      Note note = new Note(old, "1");
      await(note.append("no"));
      await(note.append("te"));
      Config tool =
          ConfigFactory.parseString(PATIENT).withFallback(old.settings().config()).resolve();
      systems.kill("a");
      addEmptiedId();
      source.addEvents(2500, "'Type' || (n % 3) || '|' || (n % 7)", "n", "'é' || n");

      StringWriter out = new StringWriter();
      String command =
          "import --system shop --journal jdbc-journal --snapshots jdbc-snapshot-store"
              + " --states jdbc-durable-state-store";
      assertThat(MigrateJournal.run(() -> tool, new PrintWriter(out), command.split(" ")))
          .as("%s", out)
          .isZero();
      assertThat(out.toString())
          .contains("copying events", "2504 events, 1 ids with only deleted", "1 durable states")
          .doesNotContain("Note:");

      JdbcDatabase target = new JdbcDatabase();
      ActorSystem<?> moved = ready(systems.start("a", PATIENT + target.config() + REDIRECTED));
      assertThatThrownBy(jdbc(moved)::importAll).hasMessageContaining("has been used");
      assertOffsetsAndSlices(moved);
      assertThatThrownBy(() -> jdbc(moved).onProgress(interruptAt(2000)).exportAll())
          .hasMessage("interrupted");
      assertThat(target.sql("SELECT COUNT(*) FROM event_journal")).containsExactly("2000");
      assertThat(jdbc(moved).exportAll().notes())
          .singleElement()
          .asString()
          .contains("new offsets", "for events is 2505.", "for durable states is 1.");
      assertThat(target.sql(ALL_COLUMNS)).isEqualTo(source.sql(ALL_COLUMNS));
      assertRefusesEntities(moved);
      JournalMigration.unlock(moved);
      assertThatThrownBy(jdbc(moved)::exportAll).hasMessageContaining("not empty");

      continueEntities(moved);
      assertThat(await(JournalGroup.of(moved).clients().all().get(0).open("Diary|emptied")))
          .isEqualTo(8);
      project(moved, "a", "b", "c", "e", "f", "g", "h");
      systems.kill("a");

      ActorSystem<?> back = systems.start("a", target.asDefault());
      continueEntities(back);
      source.sql("DELETE FROM seen");
      source.sql(
          "UPDATE pekko_projection_offset_store SET current_offset = '2505', manifest = 'SEQ' WHERE"
              + " projection_name = 'seen'");
      project(back, "f", "g", "h");
      assertThat(
              target.sql(
                  "SELECT MAX(sequence_number) FROM event_journal WHERE persistence_id ="
                      + " 'Diary|emptied'"))
          .containsExactly("8");
    }
  }

  private void addEmptiedId() {
    source.addEvents(1, "'Diary|emptied'", "7", "'gone'");
    source.sql("UPDATE event_journal SET deleted = TRUE WHERE persistence_id = 'Diary|emptied'");
  }

  private static void continueEntities(ActorSystem<?> system) throws Exception {
    assertThat(await(new Diary(system, "1").append("f"))).isEqualTo("abcf");
    assertThat(await(new Diary(system, "2").append("g"))).isEqualTo("deg");
    assertThat(await(new Diary(system, "emptied").append("h"))).isEqualTo("h");
    assertThat(await(new Note(system, "1").append("s"))).isEqualTo("notes");
  }

  private void assertOffsetsAndSlices(ActorSystem<?> system) throws Exception {
    RaftReadJournal journal = RaftReadJournal.get(system);
    assertThat(
            await(
                journal.currentEventsByTag("y", Offset.sequence(100)).runWith(Sink.seq(), system)))
        .extracting(EventEnvelope::offset)
        .isEqualTo(
            source
                .sql("SELECT ordering FROM event_journal WHERE ordering > 100 ORDER BY 1")
                .stream()
                .map(it -> Offset.sequence(Long.parseLong(it)))
                .toList());
    int slice = Persistence.get(system).sliceForPersistenceId("Diary|1");
    assertThat(
            await(
                journal
                    .currentEventsBySlices("Diary", slice, slice, Offset.noOffset())
                    .map(it -> it.event())
                    .runWith(Sink.seq(), system)))
        .containsExactly("a", "b", "c");
  }

  /**
   * Runs a projection until its table has the expected rows. The same projection runs on the JDBC
   * journal and on the replicated journal.
   */
  private void project(ActorSystem<?> system, String... expected) {
    var projection =
        JdbcProjection.exactlyOnce(
            ProjectionId.of("seen", "diaries"),
            EventSourcedProvider.<String>eventsByTag(system, "jdbc-read-journal", "diaries"),
            source::session,
            Insert::new,
            system);
    system.systemActorOf(ProjectionBehavior.create(projection), "projection", Props.empty());
    String seen = "SELECT item FROM seen ORDER BY n";
    Systems.await(
        "the projection has caught up",
        () -> source.sql(seen).contains(expected[expected.length - 1]));
    assertThat(source.sql(seen)).containsExactly(expected);
  }

  private static final class Insert
      extends JdbcHandler<
          org.apache.pekko.projection.eventsourced.EventEnvelope<String>, JdbcDatabase.Session> {
    @Override
    public void process(
        JdbcDatabase.Session session,
        org.apache.pekko.projection.eventsourced.EventEnvelope<String> envelope)
        throws SQLException {
      try (var insert =
          session.connection().prepareStatement("INSERT INTO seen (item) VALUES (?)")) {
        insert.setString(1, envelope.event());
        insert.executeUpdate();
      }
    }
  }

  @Test
  void
      an_import_can_finish_after_an_interruption_an_election_and_a_large_event_added_to_the_source()
          throws Exception {
    source.addEvents(3000, "'Diary|' || (n % 2500)", "n", "'.'");
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      Map<String, ActorSystem<?>> members = new TreeMap<>();
      List.of("a", "b", "c").forEach(id -> members.put(id, systems.start(id, PATIENT)));
      ActorSystem<?> tool =
          ready(
              systems.start(
                  "tool",
                  PATIENT + source.config() + "pekko-raft.node { id = \"\", data-dir = \"\" }"));
      for (ActorSystem<?> each : members.values()) {
        ready(each);
      }

      assertThatThrownBy(() -> jdbc(tool).onProgress(interruptAt(3000)).importAll())
          .hasMessage("interrupted");
      assertRefusesEntities(tool);
      assertThatThrownBy(
              () -> await(JournalGroup.of(tool).clients().all().get(0).getState("Note|1")))
          .hasMessageContaining("an import has not finished");
      assertThatThrownBy(() -> JournalMigration.unlock(tool)).hasMessageContaining("incomplete");
      var early =
          RaftReadJournal.get(tool)
              .eventsByTag("x", Offset.noOffset())
              .take(3001)
              .runWith(Sink.seq(), tool);

      Runnable trouble =
          () -> {
            systems.kill(
                members.entrySet().stream()
                    .filter(it -> member(it.getValue()).leadership() != null)
                    .map(Map.Entry::getKey)
                    .findAny()
                    .orElse("a"));
            source.addEvents(1, "'Diary|late'", "1", "REPEAT('x', 2000000)");
          };
      assertThatThrownBy(() -> jdbc(tool).onProgress(at(2000, trouble)).importAll())
          .hasMessageContaining("event 1 of 'Diary|late' is only in the source");
      assertThatThrownBy(jdbc(tool)::importAll)
          .hasMessageContainingAll("event 1 of 'Diary|late'", "max-command-bytes");

      source.sql(
          "UPDATE event_journal SET event_payload = meta_payload WHERE persistence_id ="
              + " 'Diary|late'");
      assertThat(jdbc(tool).importAll().events()).isEqualTo(3001);
      assertThat(await(new Diary(tool, "1").append("!"))).isEqualTo("..!");
      assertThat(await(early))
          .extracting(EventEnvelope::offset)
          .hasSize(3001)
          .doesNotHaveDuplicates();
    }
  }

  /**
   * An event adapter that adds a prefix whenever it runs, so that an event's text shows how often
   * it was adapted.
   */
  public static final class Marking implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return "v2";
    }

    @Override
    public Object toJournal(Object event) {
      return "written " + event;
    }

    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.single(manifest + event);
    }
  }

  /** A custom DAO makes the migration use Pekko's plugin API instead of the JDBC tables. */
  public static final class OwnDao extends DefaultJournalDao {
    public OwnDao(
        slick.jdbc.JdbcBackend.JdbcDatabaseDef database,
        slick.jdbc.JdbcProfile profile,
        JournalConfig config,
        Serialization serialization,
        scala.concurrent.ExecutionContext context,
        org.apache.pekko.stream.Materializer materializer) {
      super(database, profile, config, serialization, context, materializer);
    }
  }

  /** A custom provider makes the migration use Pekko's plugin API for durable state. */
  public static final class OwnStates
      extends org.apache.pekko.persistence.jdbc.state.JdbcDurableStateStoreProvider<Object> {
    public OwnStates(ExtendedActorSystem system) {
      super(system);
    }
  }

  @Test
  void other_plugins_are_migrated_through_pekkos_plugin_api_without_running_their_event_adapters()
      throws Exception {
    String local = "pekko.persistence.snapshot-store.local";
    String states = "jdbc-durable-state-store";
    source.addEvents(150, "'Diary|long'", "1000 + 2 * n", "'.'");
    addEmptiedId();
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> old =
          systems.start(
              "a",
              PATIENT
                  + "pekko-raft.journal.enabled = on\n"
                  + source.asDefault()
                  + plugins("old")
                  + "pekko.persistence.snapshot-store.plugin = "
                  + local);
      Diary diary = new Diary(old, "1", RetentionCriteria.snapshotEvery(1, 5));
      await(diary.append("a"));
      await(diary.append("b"));
      await(diary.read());
      Note note = new Note(old, "1");
      await(note.append("no"));
      await(note.append("te"));
      assertThatThrownBy(jdbc(old)::importAll).hasMessageContaining("need their adapters");
      systems.kill("a");

      String adapted = PATIENT + "pekko-raft.journal.events " + ADAPTERS;
      ActorSystem<?> moved = ready(systems.start("a", adapted + source.config() + plugins("old")));
      assertThatThrownBy(JournalMigration.of(moved, "typo", NONE, NONE)::importAll)
          .hasMessageContaining("'typo' is not");
      JournalMigration migration = JournalMigration.of(moved, "jdbc-journal", local, states);
      assertThatThrownBy(migration::importAll).hasMessageContaining("--query");
      migration.persistenceIds(List.of("Diary|1", "Diary|long", "Diary|emptied", "Note|1"));
      assertThatThrownBy(migration::importAll).hasMessageContaining("--tagger");
      JournalMigration.Report report = migration.tagger((id, event) -> Set.of("t")).importAll();
      assertThat(report).isEqualTo(new JournalMigration.Report(152, 1, 2, 1, report.notes()));
      assertThat(await(new Diary(moved, "long").read())).isEqualTo("v1.".repeat(150));
      systems.kill("a");

      JdbcDatabase target = new JdbcDatabase();
      ActorSystem<?> leaving =
          ready(systems.start("a", adapted + target.config() + plugins("new")));
      BiConsumer<String, Long> afterCopying =
          (step, items) -> {
            if (step.startsWith("checking")) {
              interrupt();
            }
          };
      assertThatThrownBy(
              JournalMigration.of(leaving, "jdbc-journal", local, states).onProgress(afterCopying)
                  ::exportAll)
          .hasMessage("interrupted");
      JournalMigration export = JournalMigration.of(leaving, "jdbc-journal", local, states);
      report = export.exportAll();
      assertThat(report).isEqualTo(new JournalMigration.Report(152, 1, 2, 1, report.notes()));
      assertThatThrownBy(export::exportAll).hasMessageContaining("not empty");
      String events =
          "SELECT persistence_id, sequence_number, writer, adapter_manifest, event_payload,"
              + " meta_payload FROM event_journal WHERE NOT deleted ORDER BY 1, 2";
      assertThat(target.sql(events)).isEqualTo(source.sql(events));
      assertThat(target.sql("SELECT COUNT(*) FROM event_tag WHERE tag = 't'"))
          .containsExactly("152");
      assertThat(target.sql("SELECT sequence_number FROM event_journal WHERE deleted"))
          .containsExactly("7");
      assertThat(target.sql("SELECT revision, tag FROM durable_state")).containsExactly("2 t");
    }
  }

  @Test
  void an_import_can_get_its_ids_from_a_query_and_the_report_says_what_was_left_out()
      throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> moved =
          ready(
              systems.start(
                  "a",
                  PATIENT
                      + source.config()
                      + plugins("old")
                      + "pekko-raft.journal.events "
                      + ADAPTERS));
      JournalMigration migration =
          JournalMigration.of(moved, "jdbc-journal", NONE, NONE)
              .query("jdbc-read-journal")
              .tagger((id, event) -> Set.of());
      assertThatThrownBy(migration::importAll).hasMessageContaining("source is empty");
      source.addEvents(6, "'Diary|' || (n % 3)", "n", "'.'");
      JournalMigration.Report report = migration.importAll();
      assertThat(report.events()).isEqualTo(6);
      assertThat(report.notes().toString()).contains("new offsets", "may omit ids");
      Instant before = Instant.now().minusSeconds(600);
      for (Offset former :
          List.of(
              Offset.sequence(5),
              new TimestampOffset(
                  before, before, new scala.collection.immutable.Map.Map1<>("Diary|1", 2L)))) {
        var query = RaftReadJournal.get(moved).currentEventsBySlices("Diary", 0, 1023, former);
        assertThatThrownBy(() -> await(query.runWith(Sink.seq(), moved)))
            .hasMessageContaining("from before the import");
      }
      var byTime =
          RaftReadJournal.get(moved)
              .currentEventsBySlices("Diary", 0, 1023, Offset.timestamp(before));
      assertThat(await(byTime.runWith(Sink.seq(), moved))).hasSize(6);

      await(new Note(moved, "1").append("note"));
      await(JournalGroup.of(moved).clients().all().get(0).deleteState("Note|1", 2));
      assertThat(
              JournalMigration.of(moved, NONE, NONE, "jdbc-durable-state-store")
                  .exportAll()
                  .notes()
                  .toString())
          .contains("Not exported: 6 events", "Not exported: 1 deleted durable states");
    }
  }

  private String plugins(String snapshots) {
    return """
    jdbc-journal.dao = "%s"
    jdbc-durable-state-store.class = "%s"
    pekko.persistence.snapshot-store.local.dir = "%s"
    jdbc-journal %s
    """
        .formatted(
            OwnDao.class.getName(),
            OwnStates.class.getName(),
            directory.resolve(snapshots),
            ADAPTERS);
  }

  static JournalMigration jdbc(ActorSystem<?> system) {
    return JournalMigration.of(
        system, "jdbc-journal", "jdbc-snapshot-store", "jdbc-durable-state-store");
  }

  private static void assertRefusesEntities(ActorSystem<?> system) {
    Systems.await("the entity stops", new Diary(system, "1")::isStopped);
  }

  static BiConsumer<String, Long> interruptAt(long events) {
    return at(events, MigrationTest::interrupt);
  }

  private static BiConsumer<String, Long> at(long events, Runnable action) {
    return (step, items) -> {
      if (step.equals("copying events") && items == events) {
        action.run();
      }
    };
  }

  private static void interrupt() {
    throw new IllegalStateException("interrupted");
  }
}
