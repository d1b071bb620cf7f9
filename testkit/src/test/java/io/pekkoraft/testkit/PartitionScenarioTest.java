package io.pekkoraft.testkit;

import static io.pekkoraft.api.RaftStatus.Role.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Cutting a single link, in one or both directions, must not change the leader. L7 is the
 * simulator's liveness check for this property.
 */
@ExtendWith(PictureExtension.class)
class PartitionScenarioTest {
  private static final String[] NAMES = {"a", "b", "c"};

  private static void expectUndisturbed(Cluster cluster, String leader, long term, String cut) {
    for (int i = 0; i < 60; i++) {
      cluster.elapse(1_000);
      assertThat(cluster.role(leader)).as(cut).isEqualTo(LEADER);
      assertThat(cluster.highestTerm()).as(cut).isEqualTo(term);
    }
    cluster.commit(leader);
    cluster.heal();
    cluster.awaitConverged();
    assertThat(cluster.highestTerm()).as(cut).isEqualTo(term);
  }

  @Test
  void the_leader_stays_when_any_single_link_is_cut() { // L7
    for (int one = 0; one < 3; one++) {
      for (int other = one + 1; other < 3; other++) {
        Cluster cluster = Cluster.of(3);
        String leader = cluster.awaitLeader();
        cluster.commit(leader);
        cluster.awaitConverged();
        long term = cluster.highestTerm();
        cluster.cut(NAMES[one], NAMES[other]);
        expectUndisturbed(cluster, leader, term, NAMES[one] + " x " + NAMES[other]);
      }
    }
  }

  @Test
  void the_leader_stays_when_any_single_link_is_cut_one_way() {
    for (String from : NAMES) {
      for (String to : NAMES) {
        if (from.equals(to)) {
          continue;
        }
        Cluster cluster = Cluster.of(3);
        String leader = cluster.awaitLeader();
        cluster.commit(leader);
        cluster.awaitConverged();
        long term = cluster.highestTerm();
        cluster.cutOneWay(from, to);
        expectUndisturbed(cluster, leader, term, from + " -> " + to);
      }
    }
  }
}
