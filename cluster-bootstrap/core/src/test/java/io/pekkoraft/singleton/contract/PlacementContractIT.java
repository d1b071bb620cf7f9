package io.pekkoraft.singleton.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.coordination.lease.LeaseUsageSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import scala.concurrent.duration.FiniteDuration;

/**
 * Compares where and when an instance starts with Pekko's singleton and with ours. {@link Form}
 * lists the variants that are compared, and each has its own cluster. The tests run in order and
 * share their clusters, which start with one node and grow.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlacementContractIT {
  private SideBySide all;

  @BeforeAll
  void start(@TempDir Path temp) {
    all = new SideBySide(temp, 1);
    all.each(c -> c.start(0, "pekko-raft.coordination.rebalance-after = 2 s"));
  }

  @AfterAll
  void close() {
    all.close();
  }

  @Test
  @Order(1)
  void the_coordination_group_places_the_raft_singleton_and_the_cluster_places_pekkos_singleton() {
    List<String> names = List.of("first", "second", "third");
    Function<FormCluster, Integer> starts =
        c -> names.stream().mapToInt(name -> c.singleton(name).instances()).sum();
    all.each(c -> names.forEach(name -> c.singleton(name).init(c.oldest())));
    all.differs(Difference.PLACEMENT, starts, form -> form.isOurs() ? 3 : 0);

    all.each(c -> {
      c.join(c.oldest());
      c.singleton("minimum").configure(settings -> settings.withRole("n1"));
      c.start(1, "pekko.cluster.min-nr-of-members = 2");
      if (c.form() == Form.SETUP) {
        assertThat(RaftSingleton.get(c.youngest()).status("minimum").orElseThrow().offered())
            .isFalse();
      }
    });
    all.differs(
        Difference.PLACEMENT,
        c -> c.singleton("minimum").instances(),
        form -> form == Form.RAFT_SINGLETON ? 1 : 0);

    all.each(c -> c.join(c.youngest()));
    all.same("minimum", "start");
    Waiting.letPass(Duration.ofSeconds(3)); // The wait is longer than rebalance-after.
    all.differs(Difference.JOIN, starts, form -> form == Form.RAFT_SINGLETON ? 4 : 3);

    all.each(c -> c.singleton("young").init(c.youngest()));
    all.differs(
        Difference.PLACEMENT, c -> c.singleton("young").instances(), form -> form.isOurs() ? 1 : 0);
  }

  @Test
  @Order(2)
  void only_pekkos_singleton_waits_for_a_configured_lease_and_stops_when_it_is_lost() {
    LeaseUsageSettings lease =
        new LeaseUsageSettings("scripted-lease", FiniteDuration.apply(100, TimeUnit.MILLISECONDS));
    all.each(c -> {
      c.join(c.oldest());
      c.singleton("leased").configure(settings -> settings.withRole("n0").withLeaseSettings(lease));
      c.singleton("leased").init(c.oldest());
    });
    all.differs(
        Difference.LEASE, c -> ScriptedLease.of(c.oldest()).requests() > 1, form -> !form.isOurs());
    awaitLeasedHistoryOfPekko("");

    all.each(c -> ScriptedLease.of(c.oldest()).grant());
    awaitLeasedHistoryOfPekko("start");

    all.each(c -> ScriptedLease.of(c.oldest()).revoke());
    awaitLeasedHistoryOfPekko("start stop end");

    all.each(c -> ScriptedLease.of(c.oldest()).grant());
    awaitLeasedHistoryOfPekko("start stop end start");
  }

  private void awaitLeasedHistoryOfPekko(String history) {
    all.differs(
        Difference.LEASE,
        c -> c.singleton("leased").history(),
        form -> form.isOurs() ? "start" : history);
  }

  @Test
  @Order(3)
  void the_raft_singleton_has_one_instance_across_all_data_centers() {
    all.each(c -> {
      c.join(c.oldest());
      // The downing provider of pekko-raft supports only one data center.
      if (c.form() != Form.PEKKO_WITH_OUR_DOWNING) {
        c.start(2, "pekko.cluster.multi-data-center.self-data-center = east");
        c.join(c.youngest());
      }
      c.host("centers");
    });

    all.differs(
        Difference.DATA_CENTERS,
        c -> c.singleton("centers").running(),
        form -> form == Form.PEKKO_WITH_RESOLVER ? 2 : 1);
  }
}
