package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An entity's recovery request is delayed, so it is sent again by another route. The delayed copy
 * arrives only after a newer instance of the entity has recovered on another node.
 */
@Tag("slow")
class LateRecoveryTest {

  @Test
  void a_late_copy_of_a_recovery_request_does_not_take_the_id_from_the_newer_instance() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      String leader = entities.leader();
      String first = cluster.others(leader).get(0);
      String second = cluster.others(leader).get(1);
      cluster.names().forEach(entities::awaitReady);
      entities.await(entities.diary(leader, "1").append("one"));

      // The link to the leader stalls just as the recovery request is sent, and later delivers
      // everything.
      boolean[] isStalled = {false};
      cluster
          .network()
          .hold(flight -> {
            isStalled[0] |= flight.is(PeerMessage.ForwardProposal.class);
            return isStalled[0]
                && List.of(flight.from().name(), flight.to().name())
                    .containsAll(List.of(first, leader));
          });
      Diary older = entities.diary(first, "1");
      assertThat(entities.await(older.read())).isEqualTo("one");
      Diary newer = entities.diary(second, "1");
      assertThat(entities.await(newer.read())).isEqualTo("one");
      cluster.network().holdNothing();
      cluster.network().releaseAll();
      cluster.elapse(Duration.ofSeconds(1));

      CompletableFuture<String> deposed = older.append(" fork");
      cluster.await("the older instance fails", LIMIT, older::isStopped);
      assertThat(deposed).isNotDone();
      assertThat(entities.await(newer.append(" two"))).isEqualTo("one two");
    }
  }
}
