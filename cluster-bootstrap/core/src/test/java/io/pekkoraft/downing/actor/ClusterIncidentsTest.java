package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.testkit.fullstack.QuietLog;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
class ClusterIncidentsTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final ClusterIncidents incidents = ClusterIncidents.of(kit.system());
  private final DowningLog log = DowningLog.of(kit.system());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void an_expulsion_that_is_announced_twice_counts_once() {
    Expulsion expulsion = new Expulsion(new ClusterNode("a", 1), Cause.SILENT);
    incidents.expelled(expulsion);
    incidents.expelled(expulsion);
    assertThat(incidents.expulsions(Cause.SILENT)).isOne();
    assertThat(log.history()).extracting(Explanation.Change::what).hasSize(1);
  }

  @Test
  void an_unresolvable_network_cut_is_reported_once_with_its_broken_links() {
    incidents.cut("a cannot reach b", true);
    incidents.cut("a cannot reach b", true);
    assertThat(incidents.isStuckAtCut()).isTrue();
    incidents.cut("", false);
    assertThat(incidents.isStuckAtCut()).isFalse();
    assertThat(log.history())
        .singleElement()
        .satisfies(one -> assertThat(one.what()).contains("a cannot reach b", "its majority"));
  }
}
