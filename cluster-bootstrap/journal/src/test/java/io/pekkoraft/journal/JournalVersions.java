package io.pekkoraft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;

/** Waits for a new journal, which starts in state machine version 1, to upgrade itself. */
public final class JournalVersions {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private JournalVersions() {}

  /**
   * Waits until all members use the newest version, and the voters have reported their clocks and
   * disks for the first time.
   */
  public static void awaitNewest(ApplicationCluster cluster) {
    for (String node : cluster.names()) {
      var ready = cluster.on(node, it -> RaftJournal.get(it).whenReady(LIMIT));
      cluster.await("the journal", LIMIT, ready);
    }
    cluster.elapse(Duration.ofMillis(1_500));
    for (String node : cluster.names()) {
      for (var member : RaftJournal.get(cluster.system(node)).members()) {
        var status = cluster.on(node, it -> member.status());
        assertThat(cluster.await("a status", LIMIT, status).version())
            .isEqualTo(JournalMachine.NEWEST_VERSION);
      }
    }
  }
}
