package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The clock that the library offers to an application is virtual in the kit, and real elsewhere.
 */
@Tag("slow")
class ApplicationClockTest {
  final ApplicationTestKit kit = ApplicationTestKit.of(PekkoRaft::get).processes(2);

  private static Instant clockOf(ApplicationCluster cluster, String process) {
    return cluster.on(process, system -> PekkoRaft.get(system).clock().instant());
  }

  @ApplicationTest(seeds = 1)
  void a_skew_affects_one_process_and_outlasts_its_restart(ApplicationCluster cluster) {
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(cluster.timeOfDay())
        .isEqualTo("2026-01-01T00:00:03Z")
        .isEqualTo(clockOf(cluster, "b"));

    cluster.skew("b", Duration.ofSeconds(-30));
    cluster.crash("b");
    cluster.calm();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(clockOf(cluster, "a")).isEqualTo("2026-01-01T00:00:04Z");
    assertThat(clockOf(cluster, "b")).isEqualTo("2025-12-31T23:59:34Z");

    cluster.skew("b", Duration.ZERO);
    assertThat(clockOf(cluster, "b")).isEqualTo(cluster.timeOfDay());
  }

  @Test
  void outside_a_simulation_it_is_the_clock_of_the_system() {
    assertThat(TimeAndChance.ofProcess().clock().instant())
        .isBetween(Instant.now().minusSeconds(60), Instant.now().plusSeconds(60));
  }
}
