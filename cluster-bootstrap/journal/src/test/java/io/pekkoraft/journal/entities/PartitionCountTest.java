package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of partitions cannot change after the journal's first start. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class PartitionCountTest {
  private static final String SETTING = "pekko-raft.journal.partitions = ";
  private static final String CLIENT =
      """

      pekko-raft.node { id = "", data-dir = "", members = [{ id = a, host = a, port = 2551 }] }
      """;

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1", "2, 4"})
  void members_and_clients_with_a_different_partition_count_are_refused(int first, int other) {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(SETTING + first))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("c");
      entities.await(entities.diary("c", "1").append("one"));

      assertThatThrownBy(() -> restart(cluster, SETTING + other))
          .hasStackTraceContaining("in this data directory has " + first);
      for (String role : List.of(CLIENT, "")) {
        cluster.crash("c");
        cluster.machine("c").disk().wipe();
        restart(cluster, SETTING + other + role);
        Diary diary = entities.diary("c", "1");
        CompletableFuture<String> read = diary.read();
        var ready = cluster.on("c", system -> RaftJournal.get(system).whenReady());
        assertThat(entities.<String>await(ready.handle((done, failure) -> String.valueOf(failure))))
            .contains("partitions is " + other, "has " + first);
        cluster.await("a failure", LIMIT, diary::isStopped);
        assertThat(read).isNotCompleted();
      }

      restart(cluster, SETTING + first);
      entities.awaitReady("c");
      assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("one");
    }
  }

  private static void restart(ApplicationCluster cluster, String settings) {
    cluster.crash("c");
    cluster.configure("c", settings);
    cluster.start("c");
  }
}
