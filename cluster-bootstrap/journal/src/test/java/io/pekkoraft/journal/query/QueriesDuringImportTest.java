package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.MigrationOperation.ImportEvents;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The application starts too early, and runs queries while an import locks four partitions. An old
 * offset is an offset from the former journal, whose events are being imported.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class QueriesDuringImportTest {
  private static final Partitioning FOUR = new Partitioning("journal", 4);
  private static final String TAG = "all";

  private final QueryCluster world = new QueryCluster(QueryCluster.partitioned(4, ""));
  private final JournalClients importer =
      world.cluster.on("b", system -> JournalGroup.of(system).separateClients());

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void the_error_quotes_an_offset_from_the_former_journal_unchanged() {
    Running<EventEnvelope> query =
        world.run("a", world.journal("a").eventsByTag(TAG, Offset.sequence(24)));
    assertThat(world.failureOf(query.ended()))
        .hasMessageContaining("the offset is 24, but the journal ends at 0.");
  }

  @Test
  void a_live_query_started_before_the_import_gets_all_imported_events() {
    Running<EventEnvelope> live = world.run("a", world.journal("a").eventsByTag(TAG, noOffset()));
    world.cluster.elapse(Duration.ofSeconds(1));
    changeLocks(0, Mode.IMPORT);
    importEvent(2, 1);
    importEvent(0, 2);
    changeLocks(1, Mode.OPEN);
    world.store(idIn(1), TAG, "new");
    world.cluster.await(
        "the new event",
        LIMIT,
        () -> live.items().stream().anyMatch(it -> it.event().equals("new")));

    assertThat(live.items()).map(EventEnvelope::event).containsExactly("old 1", "old 2", "new");
  }

  @Test
  void locking_one_partition_does_not_make_an_old_offset_valid_in_another() {
    migrate(0, new ChangeLock(0, Mode.IMPORT, ""));
    assertThat(world.failureOf(resumeLastPartition().ended()))
        .isInstanceOfSatisfying(
            JournalQueryException.class,
            it -> assertThat(it.reason()).isEqualTo(JournalQueryException.Reason.UNKNOWN_OFFSET));

    changeLocks(0, Mode.IMPORT);
    importEvent(3, 1);
    importEvent(3, 2);
    changeLocks(1, Mode.OPEN);
    assertThat(resumeLastPartition().items()).containsExactly("old 2");
  }

  @Test
  void an_old_offset_is_valid_in_a_partition_that_has_imported_nothing() {
    changeLocks(0, Mode.IMPORT);
    importEvent(0, 1);
    changeLocks(1, Mode.OPEN);
    Running<Object> live = resumeLastPartition();
    world.store(idIn(3), TAG, "new");
    world.awaitSize(live.items(), 1);

    assertThat(live.items()).containsExactly("new");
  }

  @Test
  void an_import_is_refused_after_a_query_has_advanced_the_clock_of_a_partition() {
    migrate(0, new ChangeLock(0, Mode.IMPORT, ""));
    // The import lock rejects this entity's recovery, but the rejected command still advances the
    // clock of partition 0. The offset of the query below is then no longer beyond the journal's
    // end, so the query is accepted and advances the clock of partition 3.
    CompletionStage<Long> recovery =
        world.cluster.on("a", system -> QueryCluster.client(system).open(idIn(0)));
    assertThat(world.failureOf(recovery)).hasMessageContaining("locked");
    assertThat(resumeLastPartition().ended()).isNotDone();

    assertThat(world.failureOf(send(3, new ChangeLock(0, Mode.IMPORT, ""))))
        .isInstanceOfSatisfying(
            JournalRequestException.class,
            it -> assertThat(it.reason()).isEqualTo(JournalRequestException.Reason.CONFLICT));
  }

  private Running<Object> resumeLastPartition() {
    var events = world.journal("a").eventsBySlices("Order", 768, 1023, Offset.sequence(1));
    Running<Object> live = world.run("a", events.map(next -> next.event()));
    world.cluster.elapse(Duration.ofSeconds(1));
    return live;
  }

  private void changeLocks(long generation, Mode mode) {
    IntStream.range(0, 4).forEach(it -> migrate(it, new ChangeLock(generation, mode, "")));
  }

  private void importEvent(int partition, long ordering) {
    String id = idIn(partition);
    EntityEvent event =
        new EntityEvent(
            ordering, "w", "", world.serialize("old " + ordering), null, List.of(TAG), 7);
    StampedEvent stamped = new StampedEvent(id, Stamps.ofOrdering(ordering, id), event);
    migrate(partition, new ImportEvents(List.of(stamped)));
  }

  private void migrate(int partition, MigrationOperation operation) {
    world.cluster.await("the import", LIMIT, send(partition, operation));
  }

  private CompletionStage<Boolean> send(int partition, MigrationOperation operation) {
    return world.cluster.on(
        "b", system -> importer.all().get(partition).migrate(operation).thenApply(done -> true));
  }

  private static String idIn(int partition) {
    return QueryCluster.idIn(FOUR, "Order", partition);
  }
}
