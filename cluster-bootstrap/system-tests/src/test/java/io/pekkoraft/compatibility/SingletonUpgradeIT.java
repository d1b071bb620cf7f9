package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import io.pekkoraft.failover.busy.BusyCluster;
import io.pekkoraft.failover.busy.BusyNode.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes from the newest release to the current build while their singleton is
 * busy. The release must be in the Git history. Run with {@code mvn -pl :system-tests -am verify
 * -Dtest=None -Dit.test=SingletonUpgradeIT}.
 */
@Tag("extended")
@Tag("downing")
class SingletonUpgradeIT {
  @Test
  void a_busy_singleton_serves_all_nodes_during_a_rolling_upgrade(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    String release = ReleaseBuild.build(Release.newest(), directory.resolve("release"));
    try (BusyCluster cluster = new BusyCluster(directory)) {
      cluster.start(Stage.RAFT_SINGLETON, release);
      for (String id : BusyCluster.IDS) {
        cluster.update(id, Stage.RAFT_SINGLETON, Duration.ofSeconds(1));
      }

      BusyCluster.Result result = cluster.finish("rolling upgrade");
      assertThat(result.ours().instances()).isGreaterThan(1);
      assertThat(result.ours().stepsBesideSuccessor()).isZero();
      assertThat(result.ours().repeated()).isZero();
      assertThat(result.ours().lost()).isLessThanOrEqualTo(result.pekkos().lost());
    }
  }
}
