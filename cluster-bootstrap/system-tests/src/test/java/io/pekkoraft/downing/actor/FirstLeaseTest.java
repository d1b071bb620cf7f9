package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
@Tag("slow")
class FirstLeaseTest {
  private static final String SETTINGS =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.downing.mode = grant-only
      """;

  @Test
  void a_node_is_not_ready_from_its_start_until_its_first_lease() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(PekkoRaft::get).config(SETTINGS).start()) {
      StandInClusterNode.startOnAll(cluster, expulsion -> {});
      DowningStatus status = DowningStatus.of(cluster.system("a"));

      assertThat(status.health().ready()).isFalse();

      cluster.await("the node is ready", Duration.ofSeconds(10), () -> status.health().ready());
      assertThat(status.state()).isEqualTo(State.RUNNING);
    }
  }
}
