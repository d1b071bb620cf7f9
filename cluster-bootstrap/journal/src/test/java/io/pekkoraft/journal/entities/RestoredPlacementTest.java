package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.CLIENT;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A journal is restored on one node, and the other nodes join it. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RestoredPlacementTest {
  private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path files;

  private void restoreAndGrow(PlacedJournal journal, String cluster) throws IOException {
    journal.append(CLIENT, "1");
    journal.settle();
    List<String> groups = new ArrayList<>(new Partitioning("journal", 2).groups());
    groups.add(PartitionNames.placementGroupOf("journal"));
    List<Path> backups = new ArrayList<>();
    for (String group : groups) {
      Path backup = files.resolve(group + ".backup");
      journal.ask("a", own -> journal.member("a", group).backup(backup, LIMIT));
      backups.add(backup);
    }
    each("abc").forEach(journal::wipe);
    Path disk = Files.createDirectory(files.resolve("disk"));
    BackedUpGroups.of(backups, System.err::println)
        .restore(
            NodeId.of("a"), cluster, disk.resolve("data"), false, new Random(1)::nextLong, TIME);
    journal.cluster.machine("a").disk().putBack(Disk.Copy.readFrom(disk));
    String name = cluster.isEmpty() ? "" : "pekko-raft.node.cluster = " + cluster;
    for (String id : each("abcd")) {
      journal.cluster.configure(id, PlacedJournal.settings(id, "abcd", true) + name);
      journal.cluster.start(id);
    }
  }

  @Test
  void a_journal_restored_under_another_cluster_name_serves_at_once_on_all_nodes()
      throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      restoreAndGrow(journal, "trial");

      assertThat(journal.append("a", "2")).containsOnly("12");
      assertThat(journal.append("d", "3")).containsOnly("123");
      journal.cluster.elapse(Duration.ofSeconds(10));
      each("abcd").forEach(journal::restart);
      assertThat(journal.append("b", "4")).containsOnly("1234");
    }
  }

  @Test
  void a_running_node_whose_member_is_replaced_writes_to_the_restored_journal() {
    try (SimulatedEntities entities = SimulatedEntities.start(SimulatedEntities.KIT)) {
      entities.await(entities.diary("b", "1").append("old"));
      Backup backup = entities.backUp("a", files);
      entities.await(entities.diary("b", "1").append(" lost"));
      entities.restore(backup, "a");
      entities.cluster().elapse(Duration.ofSeconds(5));

      assertThat(entities.await(entities.diary("b", "1").append(" b"))).isEqualTo("old b");
      assertThat(entities.await(entities.diary("a", "1").append(" a"))).isEqualTo("old b a");
    }
  }
}
