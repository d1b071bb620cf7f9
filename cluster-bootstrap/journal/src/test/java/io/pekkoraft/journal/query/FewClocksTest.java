package io.pekkoraft.journal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the journal's time when only one or two voters report their clocks. A witness sends no such
 * reports.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FewClocksTest {
  private static final String FIRST = "Order|1";
  private static final String TAG = "all";

  private static List<EventEnvelope> after(QueryCluster world, Offset offset) {
    return world.all("b", world.journal("b").currentEventsByTag(TAG, offset));
  }

  /** The voters a and b have stores, and c is a witness. */
  private static QueryCluster withWitness() {
    ApplicationTestKit kit = QueryCluster.kit();
    for (String name : QueryCluster.MEMBERS) {
      kit =
          kit.config(
              name,
              """
              pekko-raft.node.members = [
                { id = a, host = a, port = 2551 }
                { id = b, host = b, port = 2551 }
                { id = c, host = c, port = 2551, witness = true }
              ]
              """);
    }
    QueryCluster world = new QueryCluster(kit);
    world.cluster.elapse(Duration.ofSeconds(3));
    world.store(FIRST, "other", "x");
    return world;
  }

  private static Offset timeOfDay(QueryCluster world, Duration later) {
    Instant start = Instant.parse("2026-01-01T00:00:00Z");
    return Offset.timestamp(start.plus(world.cluster.now()).plus(later));
  }

  @Test
  void a_clock_that_was_behind_before_the_backup_does_not_move_the_restored_time(
      @TempDir Path directory) throws IOException {
    try (QueryCluster world = new QueryCluster(QueryCluster.partitioned(1, ""))) {
      JournalVersions.awaitNewest(world.cluster);
      world.store(FIRST, "other", "x");
      world.cluster.machine("b").setTimeOfDayError(Duration.ofDays(-365));
      world.store(FIRST, "other", "y");
      world.cluster.machine("b").setTimeOfDayError(Duration.ZERO);
      world.restore(List.of(world.backUp(0, directory)), directory);
      world.cluster.crash("b");
      world.cluster.start("b");
      JournalVersions.awaitNewest(world.cluster);
      world.store(FIRST, TAG, "today");

      assertThat(after(world, timeOfDay(world, Duration.ofDays(300)))).isEmpty();
    }
  }

  @Test
  void event_times_follow_the_time_of_day_while_one_of_two_full_members_is_down() {
    try (QueryCluster world = withWitness()) {
      world.cluster.crash("a");
      world.cluster.elapse(Duration.ofSeconds(90));
      Offset before = timeOfDay(world, Duration.ofSeconds(-10));
      world.store(FIRST, TAG, "new");

      assertThat(after(world, before)).hasSize(1);
    }
  }

  @Test
  void in_a_group_with_a_witness_one_clock_that_is_behind_does_not_stop_the_journals_time() {
    try (QueryCluster world = withWitness()) {
      world.cluster.machine("a").setTimeOfDayError(Duration.ofHours(-1));
      world.cluster.elapse(Duration.ofSeconds(30));
      Offset before = timeOfDay(world, Duration.ofSeconds(-10));
      world.store(FIRST, TAG, "new");

      assertThat(after(world, before)).hasSize(1);
    }
  }
}
