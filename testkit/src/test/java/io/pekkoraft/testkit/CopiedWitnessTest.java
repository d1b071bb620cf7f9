package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A second process runs on a copy of a witness's data. Only a follower can reach that process, and
 * the leader cannot. This copy is hard to detect, because it receives no heartbeats to answer and
 * never requests votes.
 */
class CopiedWitnessTest {
  private final Cluster cluster = Cluster.withWitnesses(3, 1);

  @ParameterizedTest
  @ValueSource(ints = {100, 15_000})
  void the_copy_stops_even_if_it_receives_no_messages_at_first(int deafMillis) {
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.awaitConverged();
    SimulatedMember witness = cluster.member("c");
    SimulatedMember follower = cluster.member(cluster.others(leader, "c").get(0));
    SimulatedLinks network = cluster.simulator().network();
    SimulatedMember copy = network.copies().copy(witness);
    network.copies().route(follower, copy);

    network.cutOneWay(follower.index(), copy.index());
    copy.start();
    cluster.elapse(deafMillis);
    network.healAll();

    cluster.await("the copy stops", Duration.ofSeconds(10), copy::knowsItsLoss);
    assertThat(witness.knowsItsLoss()).isFalse();
    cluster.commit(cluster.awaitLeader());
  }
}
