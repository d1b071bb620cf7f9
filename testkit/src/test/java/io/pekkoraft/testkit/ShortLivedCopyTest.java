package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.engine.SimulatedMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A second process briefly runs on a copy of a member's data, and the peers mistake it for a
 * restart of that member. The original process keeps running throughout.
 */
class ShortLivedCopyTest {
  private final Cluster cluster = Cluster.of(3);

  @ParameterizedTest
  @ValueSource(ints = {3, 30, 300, 3000})
  void the_original_process_counts_towards_the_majority_again_and_keeps_its_data(
      int copyRunsMillis) {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.awaitConverged();
    String name = cluster.others(leader).get(0);
    SimulatedMember copy = cluster.simulator().network().copies().copy(cluster.member(name));
    copy.start();
    cluster.elapse(copyRunsMillis);
    copy.crash();
    cluster.elapse(30_000);

    cluster.crash(cluster.others(leader).get(1));
    Operation write = cluster.propose(leader);
    cluster.elapse(2_000);
    assertThat(write.outcome()).isInstanceOf(Outcome.Committed.class);

    cluster.restart(name);
    cluster.elapse(10_000);
    assertThat(cluster.member(name).knowsItsLoss()).isFalse();
    cluster.commit(cluster.awaitLeader());
  }
}
