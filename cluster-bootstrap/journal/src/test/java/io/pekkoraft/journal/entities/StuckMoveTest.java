package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.metrics.RaftMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica is moved to a node that receives the whole log, but whose store does not work. */
@Tag("slow")
class StuckMoveTest {

  @Test
  void metrics_show_the_stalled_move_and_the_replica_goes_to_another_node() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.cluster.expectError(IOException.class);
      journal.append("a", "1");
      journal.add("de");
      List<MeterRegistry> registries = each("bcde").stream().map(id -> bind(journal, id)).toList();
      journal.cluster.machine("d").disk().setUsable(0); // its preallocated log still has room
      journal.cluster.crash("a");
      journal.retire("a");

      journal.cluster.elapse(Duration.ofSeconds(50));
      assertThat(journal.placement().toString()).contains("to d: 0 entries and 0 bytes");
      assertThat(registries)
          .map(it -> it.get("pekko.raft.journal.move.stalled").gauge())
          .map(Gauge::value)
          .filteredOn(seconds -> seconds > 30)
          .hasSize(1);

      JournalPlacement repaired = journal.await(now -> !now.replicas().containsValue(each("abc")));
      assertThat(repaired.replicas()).containsValue(each("bce"));
      assertThat(registries)
          .map(it -> it.get("pekko.raft.journal.moves.abandoned").functionCounter())
          .map(FunctionCounter::count)
          .containsOnlyOnce(1.0);
    }
  }

  private static MeterRegistry bind(PlacedJournal journal, String id) {
    return journal.cluster.on(
        id,
        system -> {
          MeterRegistry registry = new SimpleMeterRegistry();
          RaftMetrics.bind(system, registry);
          return registry;
        });
  }
}
