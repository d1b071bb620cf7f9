package io.pekkoraft.journal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.journal.client.JournalProcesses.Caller;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the journal on a client-only node after its remote client has been idle. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RestingJournalClientTest {
  private static final JournalClientSettings SETTINGS =
      JournalClientSettings.of(Duration.ofSeconds(10), 8192);

  private static void write(Caller caller, String id) {
    SerializedValue value = new SerializedValue(1, "", new byte[1]);
    List<EntityEvent> events = List.of(new EntityEvent(1, "w", "", value, null, List.of(), 0));
    caller.call(client -> client.write(id, 0, events));
  }

  @ParameterizedTest
  @CsvSource({
    "killed, off, 0", "killed, on, 0", "killed, off, 5", "killed, on, 5",
    "cut off, off, 0", "cut off, on, 0", "cut off, off, 5", "cut off, on, 5",
    "restored, off, 8", "restored, on, 8"
  })
  void the_first_write_after_a_fault_succeeds_soon(
      String fault, String sleeps, int secondsLater, @TempDir Path files) {
    JournalProcesses group = new JournalProcesses();
    try (ApplicationCluster cluster = group.cluster) {
      cluster.crash("d");
      cluster.configure("d", "pekko-raft.sleep.clients = " + sleeps);
      cluster.start("d");
      Caller caller = group.new Caller("d", SETTINGS);
      for (int others = 0; others < 15; others++) {
        cluster.on("d", system -> DistantGroup.at(system, "events", "pekko://application@a:2551"));
      }
      write(caller, "before");
      Backup backup = group.backUp(files);
      cluster.elapse(Duration.ofSeconds(15));
      switch (fault) {
        case "killed" -> cluster.crash(group.leader());
        case "cut off" -> cluster.isolate(group.leader());
        default -> group.restore(backup);
      }
      cluster.elapse(Duration.ofSeconds(secondsLater));
      Duration begin = cluster.now();

      if (fault.equals("restored")) { // read first, as an entity does when it recovers
        caller.call(client -> client.eventsOf("after", 0, 1, 1, ReadConsistency.linearizable()));
      }
      write(caller, "after");

      assertThat(cluster.now().minus(begin))
          .isLessThan(Duration.ofMillis(secondsLater == 0 ? 2000 : 200));
    }
  }
}
