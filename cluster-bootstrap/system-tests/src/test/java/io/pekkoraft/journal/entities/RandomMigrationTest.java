package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static io.pekkoraft.journal.entities.MigrationTest.jdbc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports a {@link RandomJdbcHistory}, empties the tables, and exports the data back into them. The
 * import and the export are each interrupted at random points and retried. {@code
 * -Draft.migration.seeds=N} and {@code -Draft.seed.first=S} choose the seeds.
 */
@Tag("sweep")
class RandomMigrationTest {
  private static final int SEEDS = Integer.getInteger("raft.migration.seeds", 3);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);

  /** A small limit, so that an import takes many commands and some snapshots have several parts. */
  private static final int COMMAND_BYTES = 64 << 10;

  /**
   * The minimum number of progress reports in a migration. It has three steps each for events,
   * snapshots and durable states.
   */
  private static final int LEAST_REPORTS = 9;

  private static final List<String> CONTENT =
      List.of(
          """
          SELECT persistence_id, sequence_number, writer, write_timestamp, adapter_manifest,
            event_ser_id, event_ser_manifest, event_payload, meta_ser_id, meta_ser_manifest,
            meta_payload, tag
          FROM event_journal LEFT JOIN event_tag ON event_id = ordering WHERE NOT deleted
          ORDER BY ordering, tag
          """,
          "SELECT persistence_id, MAX(sequence_number) FROM event_journal"
              + " GROUP BY persistence_id ORDER BY 1",
          "SELECT * FROM snapshot ORDER BY persistence_id, sequence_number",
          """
          SELECT persistence_id, revision, state_serial_id, state_serial_manifest, state_payload,
            tag, state_timestamp
          FROM durable_state ORDER BY persistence_id
          """);

  @Test
  void a_random_history_survives_an_interrupted_import_and_export(@TempDir Path directory)
      throws Exception {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      try (Systems systems = new Systems(directory.resolve("seed" + seed), "a")) {
        new RoundTrip(systems, seed).run();
      } catch (Exception | AssertionError failure) {
        throw new AssertionError("with -Draft.seed.first=" + seed + ": " + failure, failure);
      }
    }
  }

  private static final class RoundTrip {
    private final JdbcDatabase database = new JdbcDatabase();
    private final SplittableRandom random;
    private final RandomJdbcHistory history;
    private final ActorSystem<?> system;
    private final JournalClients application;

    RoundTrip(Systems systems, long seed) throws Exception {
      random = new SplittableRandom(seed);
      history = new RandomJdbcHistory(database, random);
      String limit = "pekko-raft.max-command-bytes = " + COMMAND_BYTES + "\n";
      String partitions = "pekko-raft.journal.partitions = " + (seed % 3 == 0 ? 4 : 1) + "\n";
      system = ready(systems.start("a", PATIENT + limit + partitions + database.config()));
      application = JournalGroup.of(system).clients();
    }

    void run() throws Exception {
      // Use more than 1,000 events, because a migration reports its progress once per 1,000 items.
      // An export also commits once per 1,000 items.
      history.fill(random.nextInt(1_500, 3_000), 3 * COMMAND_BYTES);
      importWithTrouble();
      assertOffsetsAreKept();
      deleteSomeEvents();
      List<String> expected = content();
      Stream.of("event_journal", "snapshot", "durable_state")
          .forEach(table -> database.sql("DELETE FROM " + table));
      exportWithTrouble();
      assertThat(content()).isEqualTo(expected);
    }

    private void importWithTrouble() {
      interruptTwice(JournalMigration::importAll);
      assertThatThrownBy(() -> JournalMigration.unlock(system)).hasMessageContaining("incomplete");
      assertThatThrownBy(
              jdbc(system).onProgress(beforeComparison(history::addLateEvent))::importAll)
          .hasMessageContaining("of 'Diary|late' is only in the source");
      assertLocked();
      assertThat(jdbc(system).importAll().notes()).isEmpty();
      assertThatThrownBy(jdbc(system)::importAll).hasMessageContaining("has been used");
    }

    private void exportWithTrouble() {
      interruptTwice(JournalMigration::exportAll);
      String change =
          List.of(
                  "UPDATE event_journal SET write_timestamp = write_timestamp %s 1",
                  "UPDATE snapshot SET created = created %s 1",
                  "UPDATE durable_state SET revision = revision %s 1")
              .get(random.nextInt(3));
      Runnable damage = () -> database.sql(change.replace("%s", "+"));
      assertThatThrownBy(jdbc(system).onProgress(beforeComparison(damage))::exportAll)
          .hasMessageContaining("the copy differs from its source");
      assertThatThrownBy(jdbc(system)::exportAll).hasMessageContaining("has not written");
      database.sql(change.replace("%s", "-"));
      jdbc(system).exportAll();
      assertLocked();
    }

    /**
     * Runs and interrupts the action twice. The first interruption comes after the first write,
     * because an import that has written nothing would unlock the journal.
     */
    private void interruptTwice(Consumer<JournalMigration> action) {
      for (int latest : List.of(3, LEAST_REPORTS)) {
        AtomicInteger left =
            new AtomicInteger(random.nextInt(latest == LEAST_REPORTS ? 0 : 1, latest));
        JournalMigration migration =
            jdbc(system)
                .onProgress((step, items) -> {
                  if (left.getAndDecrement() == 0) {
                    throw new IllegalStateException("interrupted");
                  }
                });
        assertThatThrownBy(() -> action.accept(migration)).hasMessage("interrupted");
        assertLocked();
      }
    }

    private static BiConsumer<String, Long> beforeComparison(Runnable action) {
      AtomicBoolean hasRun = new AtomicBoolean();
      return (step, items) -> {
        if (step.equals("checking the target's events") && !hasRun.getAndSet(true)) {
          action.run();
        }
      };
    }

    private void assertLocked() {
      assertThatThrownBy(() -> await(application.of("Diary|1").open("Diary|1")))
          .hasMessageContaining("locked");
    }

    /**
     * Asserts that a query from a random offset returns the same results from the journal as from
     * the database.
     */
    private void assertOffsetsAreKept() throws Exception {
      @SuppressWarnings("unchecked")
      DurableStateStoreQuery<String> states =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(DurableStateStoreQuery.class, RaftJournal.STATE_PLUGIN_ID);
      for (String tag : RandomJdbcHistory.TAGS) {
        long after = random.nextInt(1_500);
        assertDelivers(
            RaftReadJournal.get(system)
                .currentEventsByTag(tag, Offset.sequence(after))
                .map(it -> row(it.offset(), it.persistenceId()) + " " + it.sequenceNr()),
            """
            SELECT ordering, persistence_id, sequence_number
            FROM event_journal JOIN event_tag ON event_id = ordering
            WHERE NOT deleted AND tag = '%s' AND ordering > %d ORDER BY 1
            """
                .formatted(tag, after));
        assertDelivers(
            states
                .currentChanges(tag, Offset.sequence(after))
                .map(it -> row(it.offset(), it.persistenceId())),
            """
            SELECT global_offset, persistence_id FROM durable_state
            WHERE tag = '%s' AND global_offset > %d ORDER BY 1
            """
                .formatted(tag, after));
      }
    }

    private static String row(Offset offset, String id) {
      return ((Sequence) offset).value() + " " + id;
    }

    private void assertDelivers(Source<String, ?> query, String sql) throws Exception {
      assertThat(await(query.runWith(Sink.seq(), system))).isEqualTo(database.sql(sql));
    }

    /**
     * Checks each entity's highest sequence number. For some entities, deletes the same events from
     * the journal and the database.
     */
    private void deleteSomeEvents() throws Exception {
      for (Map.Entry<String, Long> entity : history.highest().entrySet()) {
        String id = entity.getKey();
        assertThat(await(application.of(id).open(id))).as(id).isEqualTo(entity.getValue());
        if (random.nextInt(6) == 0) {
          await(application.of(id).deleteTo(id, history.deleteEvents(id)));
        }
      }
    }

    private List<String> content() {
      List<String> rows = new ArrayList<>();
      CONTENT.forEach(query -> rows.addAll(database.sql(query)));
      return rows;
    }
  }
}
