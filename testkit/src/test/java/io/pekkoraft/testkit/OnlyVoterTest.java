package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a leader that must fetch the state from a learner. A leader normally transfers its
 * leadership before it fetches a state, but this leader is the only voter and cannot do so.
 */
class OnlyVoterTest {
  private final Simulator simulation = CheckedSimulator.of(1, Cluster.SETTINGS, 0, 1, "this test");
  private final Cluster cluster = new Cluster(simulation);

  private void startWithLearner() {
    cluster.start("a");
    cluster.commit(cluster.awaitLeader());
    cluster.awaitChanged(cluster.changeMembers("a", List.of("a"), List.of(cluster.join())));
    cluster.awaitConverged();
  }

  private void assertStopsAndGoesOn() {
    Duration limit = Duration.ofSeconds(10);
    cluster.await("the leader stops applying", limit, () -> cluster.status("a").stopped() != null);
    cluster.await("it goes on", limit, () -> cluster.status("a").stopped() == null);
    cluster.commit("a");
    cluster.awaitConverged();
    assertThat(cluster.leader()).isEqualTo("a");
  }

  @Test
  void a_lost_database_is_fetched_from_a_learner() {
    simulation.workload().keepOnDisk();
    startWithLearner();
    cluster.member("a").running().takeSnapshot();
    cluster.elapse(500);
    cluster.crash("a");
    cluster.member("a").database().lose(1);
    cluster.start("a");
    assertStopsAndGoesOn();
  }

  @Test
  void the_only_voter_fetches_a_learners_state_when_it_cannot_apply_a_command() {
    startWithLearner();
    simulation.poison().add(cluster.propose("a").id(), cluster.member("a"));
    assertStopsAndGoesOn();
  }
}
