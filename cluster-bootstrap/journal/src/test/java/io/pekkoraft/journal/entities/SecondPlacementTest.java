package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A sole founder that may form groups by itself loses its disk while it is cut off. It forms a
 * second placement table and second partitions. The real partitions have moved away from it.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SecondPlacementTest {
  private static final String TABLE = PartitionNames.placementGroupOf("journal");

  @AutoClose
  private final PlacedJournal journal =
      new PlacedJournal(2, "", "", SecondPlacementTest::growFromA);

  private final ApplicationCluster cluster = journal.cluster;

  private static void growFromA(ApplicationCluster cluster) {
    for (String id : each("abc")) {
      boolean joins = !id.equals("a");
      cluster.crash(id);
      cluster.machine(id).disk().wipe();
      cluster.configure(id, PlacedJournal.settings(id, joins ? "abc" : "a", joins));
    }
    cluster.start("a");
  }

  @BeforeEach
  void formSecondGroups() {
    journal.append("a", "1");
    journal.add("bcd");
    journal.retire("a");
    journal.settle();
    journal.wipe("a");
    cluster.isolate("a");
    cluster.start("a");
    assertThat(journal.append("a", "second")).containsOnly("second");
    cluster.heal();
  }

  @Test
  void after_its_return_the_founder_uses_the_real_partitions_and_keeps_the_second_ones() {
    awaitReturn();

    assertThat(journal.append("a", "2")).containsExactly("12", "12");
    journal.await(_ -> journal.health("a").reason().contains("The copy is kept and not used"));
    assertThat(journal.onDisk("a")).hasSize(2);
  }

  @Test
  void a_restart_does_not_bring_the_second_partitions_back() {
    awaitReturn();
    journal.restart("a");

    assertThat(journal.append("a", "2")).containsExactly("12", "12");
  }

  @Test
  void requests_wait_as_soon_as_one_member_of_the_real_table_has_reached_the_founder() {
    each("cd").forEach(other -> cluster.cut("a", other));
    journal.await(_ -> journal.health("a").reason().contains("has stopped serving"));

    CompletableFuture<String> text =
        journal.entities.diary("a", SteadyDiaries.idIn(0, 2, "shared")).append("2");
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(text).isNotDone();

    cluster.heal();
    assertThat(journal.entities.await(text)).isEqualTo("12");
  }

  private void awaitReturn() {
    long real = journal.member("b", TABLE).epoch();
    cluster.await("a's return", LIMIT, () -> journal.member("a", TABLE).epoch() == real);
  }
}
