package io.pekkoraft.journal.query;

import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Each of three nodes has a member of every partition. One or two of the nodes are lost. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class PartitionFailuresTest {
  private static final String TAG = "all";

  @Test
  void a_query_of_64_partitions_gets_each_event_once_although_a_node_crashes() {
    List<String> ids = oneIdInEach(64);
    try (QueryCluster world = start(64)) {
      ids.subList(0, 60).forEach(id -> world.store(id, TAG, id));
      Running<EventEnvelope> live = world.run("c", world.journal("c").eventsByTag(TAG, noOffset()));
      world.awaitSize(live.items(), 60);
      world.cluster.crash("a");
      ids.subList(60, 64).forEach(id -> world.store(id, TAG, id));
      world.awaitSize(live.items(), 64);

      assertThat(live.items()).map(EventEnvelope::event).isEqualTo(ids);
      assertThat(current(world, live.items().get(31).offset()))
          .isEqualTo(live.items().subList(32, 64));
    }
  }

  @Test
  void a_query_continues_from_its_offset_after_a_recovery(@TempDir Path files) throws IOException {
    List<String> ids = oneIdInEach(4);
    try (QueryCluster world = start(4)) {
      ids.forEach(id -> world.store(id, TAG, "before"));
      world.cluster.machine("b").setTimeOfDayError(Duration.ofHours(1));
      world.store(ids.get(3), TAG, "ahead");
      world.cluster.machine("b").setTimeOfDayError(Duration.ZERO);
      // This query does not advance the other partitions' clocks, so those clocks stay behind the
      // offset that it returns.
      var ofLast = world.journal("b").currentEventsBySlices("Order", 768, 1023, noOffset());
      Offset offset = world.all("b", ofLast).get(1).offset();
      world.cluster.elapse(Duration.ofSeconds(1));

      QueryCluster.MEMBERS.forEach(world.cluster::crash);
      recover(world.cluster.machine("b").disk(), files);
      world.cluster.start("b");
      ids.forEach(id -> world.store(id, TAG, id));

      assertThat(current(world, offset))
          .map(EventEnvelope::event)
          .containsExactlyInAnyOrderElementsOf(ids);
      assertThat(current(world, noOffset()))
          .map(EventEnvelope::event)
          .hasSize(9)
          .startsWith("before", "before", "before", "before", "ahead");
    }
  }

  private static void recover(Disk disk, Path files) throws IOException {
    disk.settle();
    disk.copy().writeTo(files.resolve("survivor"));
    Path recovered = Files.createDirectory(files.resolve("recovered"));
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    try (LostMajority lost = LostMajority.of(List.of(files.resolve("survivor/data")), nowhere)) {
      lost.recoverInto(
          recovered.resolve("data"),
          new Random(1)::nextLong,
          Instant.parse("2026-01-01T00:00:00Z"));
    }
    disk.putBack(Disk.Copy.readFrom(recovered));
  }

  private static List<EventEnvelope> current(QueryCluster world, Offset offset) {
    return world.all("b", world.journal("b").currentEventsByTag(TAG, offset));
  }

  private static QueryCluster start(int partitions) {
    return new QueryCluster(
        QueryCluster.kit().config("pekko-raft.journal.partitions = " + partitions));
  }

  private static List<String> oneIdInEach(int partitions) {
    Partitioning partitioning = new Partitioning("journal", partitions);
    return IntStream.range(0, partitions)
        .mapToObj(partition -> QueryCluster.idIn(partitioning, "Order", partition))
        .toList();
  }
}
