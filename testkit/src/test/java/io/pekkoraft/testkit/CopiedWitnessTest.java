package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A copy of a witness runs beside the witness, and only a follower reaches it. The copy gets no
 * heartbeats to answer, and it asks for no votes.
 */
class CopiedWitnessTest {
  private final Cluster cluster = Cluster.withWitnesses(3, 1);

  @ParameterizedTest
  @ValueSource(ints = {100, 15_000})
  void the_copy_is_stopped_although_it_heard_nothing_after_its_start(int deafMillis) {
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
