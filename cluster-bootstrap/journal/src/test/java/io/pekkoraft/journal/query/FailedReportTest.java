package io.pekkoraft.journal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.JournalStorage;
import io.pekkoraft.journal.group.ProjectionProgress;
import io.pekkoraft.journal.group.ProjectionWatch;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the journal's status when a node cannot describe itself. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailedReportTest {
  @Test
  void a_linkage_error_is_shown_with_its_node_and_is_not_taken_for_silence() {
    try (QueryCluster world = new QueryCluster(QueryCluster.kit())) {
      world.cluster.machine("b").run(() -> breakReport(world.cluster.system("b")));
      world.cluster.crash("c");

      // Node a gets the error in a message, and node b gets it from its own report.
      for (String asked : List.of("a", "b")) {
        JournalStorage storage = world.admin(asked, JournalAdmin::storage);

        assertThat(storage.silentNodes()).as(asked).contains("b", "c");
        assertThat(storage.failures())
            .as(asked)
            .containsExactly(
                "Node b has failed to report (java.lang.NoSuchMethodError: Cluster.lookup()).");
      }
    }
  }

  /** Makes the node's report throw when it computes the lag of a projection. */
  private static void breakReport(ActorSystem<?> system) {
    ProjectionName name = new ProjectionName("products", "all");
    ProjectionWatch watch = ProjectionWatch.of(system);
    watch.add(name, (change, moves, patience) -> change.get());
    ProjectionProgress progress = watch.progressOf(name);
    progress.started();
    progress.reached(() -> {
      throw new NoSuchMethodError("Cluster.lookup()");
    });
  }
}
