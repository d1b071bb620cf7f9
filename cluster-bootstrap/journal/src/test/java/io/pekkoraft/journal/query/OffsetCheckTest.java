package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.client.BatchingJournalClient;
import io.pekkoraft.journal.client.JournalClientSettings;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a query validates its offset after a restore, and which partitions must be available
 * for that check. A lost offset is the offset of an event that the restore has discarded.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class OffsetCheckTest {
  private static final Partitioning TWO = new Partitioning("journal", 2);
  private static final String FIRST = QueryCluster.idIn(TWO, "Order", 0);
  private static final String SECOND = QueryCluster.idIn(TWO, "Order", 1);
  private static final String TAG = "all";

  @TempDir Path directory;

  private static QueryCluster partitioned(int partitions) {
    QueryCluster world = new QueryCluster(QueryCluster.partitioned(partitions, ""));
    JournalVersions.awaitNewest(world.cluster);
    return world;
  }

  private static List<EventEnvelope> after(QueryCluster world, Offset offset) {
    return world.all("b", world.journal("b").currentEventsByTag(TAG, offset));
  }

  private static Offset store(QueryCluster world, String id, String event) {
    world.store(id, TAG, event);
    List<EventEnvelope> all = after(world, noOffset());
    return all.get(all.size() - 1).offset();
  }

  private List<Path> backUp(QueryCluster world, int partitions) {
    return IntStream.range(0, partitions).mapToObj(it -> world.backUp(it, directory)).toList();
  }

  private void restore(QueryCluster world, List<Path> backups) throws IOException {
    world.restore(backups, directory);
    world.cluster.crash("b");
    world.cluster.start("b");
    JournalVersions.awaitNewest(world.cluster);
  }

  private static void requireRefused(QueryCluster world, Offset lost) {
    var query = world.run("b", world.journal("b").currentEventsByTag(TAG, lost));
    assertThat(world.failureOf(query.ended())).hasMessageContaining("UNKNOWN_OFFSET");
  }

  private static void stopSecondPartition(QueryCluster world) {
    world.ask("a", system -> RaftJournal.get(system).members().get(1).stop(LIMIT));
  }

  @Test
  void a_lost_offset_is_refused_although_its_partition_was_unused_in_the_backup()
      throws IOException {
    try (QueryCluster world = partitioned(2)) {
      world.store(FIRST, TAG, "kept");
      List<Path> backups = backUp(world, 2);
      Offset lost = store(world, SECOND, "lost");
      restore(world, backups);
      store(world, SECOND, "new");

      requireRefused(world, lost);
    }
  }

  @Test
  void a_lost_offset_is_refused_although_a_client_of_release_0_3_0_writes_first()
      throws IOException {
    try (QueryCluster world = partitioned(1)) {
      store(world, FIRST, "kept");
      List<Path> backups = backUp(world, 1);
      Offset lost = store(world, FIRST, "lost");
      restore(world, backups);
      // If the journal has one partition, a client of release 0.3.0 sends its first command before
      // it knows the group's epoch. This client does the same.
      world.ask(
          "a",
          system ->
              new BatchingJournalClient(
                      system,
                      EpochRoute.to(RaftJournal.get(system).member().orElseThrow()),
                      new JournalClientSettings(LIMIT, 1 << 16, 1 << 20, 2, true))
                  .open(SECOND));
      store(world, FIRST, "new");

      requireRefused(world, lost);
    }
  }

  @Test
  void a_query_warns_if_another_partition_was_restored_to_a_time_before_the_offset()
      throws IOException {
    try (QueryCluster world = partitioned(2)) {
      Offset ofBoth = store(world, SECOND, "kept");
      Path older = world.backUp(1, directory);
      world.store(SECOND, TAG, "lost");
      Offset passed = store(world, FIRST, "kept too");
      restore(world, List.of(world.backUp(0, directory), older));
      Offset afterwards = store(world, FIRST, "new");

      assertThat(warningsAfter(world, passed))
          .singleElement()
          .asString()
          .contains("partition 1", "read model");
      assertThat(warningsAfter(world, ofBoth)).isEmpty();
      assertThat(warningsAfter(world, afterwards)).isEmpty();
    }
  }

  private static List<String> warningsAfter(QueryCluster world, Offset offset) {
    return Warnings.of(
        "query.OffsetCheck",
        () -> {
          after(world, offset);
          world.cluster.elapse(Duration.ofSeconds(1));
        });
  }

  @Test
  void offset_checks_that_wait_for_a_stopped_partition_block_no_other_partition() {
    try (QueryCluster world = partitioned(2)) {
      store(world, FIRST, "one");
      Offset ofSecond = store(world, SECOND, "two");
      stopSecondPartition(world);
      for (int i = 0; i < 16; i++) {
        world.run("b", world.journal("b").eventsByTag(TAG, ofSecond));
      }
      world.cluster.elapse(Duration.ofMillis(500));
      Duration began = world.cluster.now();
      world.all("b", world.journal("b").currentEventsByPersistenceId(FIRST, 1, 1));

      assertThat(world.cluster.now().minus(began)).isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void a_query_by_slices_does_not_need_a_partition_outside_its_range() {
    try (QueryCluster world = partitioned(2)) {
      Offset beforeTheSplit = store(world, SECOND, "one");
      store(world, FIRST, "two");
      stopSecondPartition(world);

      var ofFirst = world.journal("b").currentEventsBySlices("Order", 0, 511, beforeTheSplit);
      assertThat(world.all("b", ofFirst)).hasSize(1);
    }
  }
}
