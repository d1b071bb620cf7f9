package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A sole founder that may form groups by itself loses its disk while it is cut off. It forms a
 * second placement table and second partitions.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SecondPlacementTest {
  private static final String TABLE = PartitionNames.placementGroupOf("journal");

  @ParameterizedTest(name = "{0} is retired; the founder restarts: {1}")
  @CsvSource({"a, false", "a, true", "d, false"})
  void a_founder_gives_up_its_second_partitions_with_its_second_table(
      String retired, boolean restarts) {
    try (PlacedJournal journal = new PlacedJournal(2, "", "", SecondPlacementTest::growFromA)) {
      ApplicationCluster cluster = journal.cluster;
      journal.append("a", "1");
      journal.add("bcd");
      journal.retire(retired);
      journal.settle();
      long table = journal.member("b", TABLE).epoch();

      journal.wipe("a");
      cluster.isolate("a");
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(journal.onDisk("a")).hasSize(2);
      if (restarts) {
        journal.restart("a");
      }
      cluster.heal();
      cluster.await("a's return", LIMIT, () -> journal.member("a", TABLE).epoch() == table);

      assertThat(journal.append("a", "2")).containsExactly("12", "12");
      journal.settle();
      assertThat(journal.append("b", "3")).containsExactly("123", "123");
    }
  }

  private static void growFromA(ApplicationCluster cluster) {
    for (String id : each("abc")) {
      boolean joins = !id.equals("a");
      cluster.crash(id);
      cluster.machine(id).disk().wipe();
      cluster.configure(id, PlacedJournal.settings(id, joins ? "abc" : "a", joins));
    }
    cluster.start("a");
  }
}
