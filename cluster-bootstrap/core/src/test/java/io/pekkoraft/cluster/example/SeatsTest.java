package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.example.Seats.Book;
import io.pekkoraft.cluster.example.Seats.State;
import io.pekkoraft.cluster.example.Seats.Taken;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Tests a replicated state. These tests are examples for docs/testkit.md. */
class SeatsTest {

  // docs: begin failover
  @RaftTest(replicated = Seats.class, seeds = 5)
  void a_booking_survives_the_loss_of_the_leader(Cluster cluster) {
    String leader = cluster.awaitLeader();
    assertThat(cluster.ask(leader, new Book("ann"))).isEqualTo(1);

    cluster.crash(leader);
    String survivor = cluster.others(leader).get(0);
    assertThat(cluster.ask(survivor, new Book("bob"))).isEqualTo(2);

    cluster.start(leader);
    assertThat(cluster.read(leader, new Taken())).isEqualTo(2);
    assertThatThrownBy(() -> cluster.ask(leader, new Book("")))
        .isInstanceOf(RaftRequestException.class)
        .hasMessageContaining("NO_NAME");
  }

  // docs: end

  @RaftTest(replicated = Seats.class, seeds = 5)
  void an_isolated_member_answers_only_local_reads(Cluster cluster) {
    cluster.ask("a", new Book("ann"));
    cluster.awaitConverged();
    cluster.isolate("c");
    cluster.ask("a", new Book("bob"));

    ReplicatedRef<State> seats = cluster.ref("c", new Seats());
    assertThat(cluster.await(seats.read(new Taken(), ReadConsistency.local()))).isEqualTo(1);

    CompletionStage<Integer> linearizable = seats.read(new Taken());
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(linearizable).isNotDone();

    cluster.heal();
    assertThat(cluster.await(linearizable)).isEqualTo(2);
  }

  // docs: begin race
  @RaftTest(replicated = Seats.class)
  void two_guests_get_different_seats_in_whatever_order_their_requests_arrive(Cluster cluster) {
    String leader = cluster.awaitLeader();
    List<String> followers = cluster.others(leader);
    cluster.hold(ForwardProposal.class); // requests on their way from a follower to the leader
    var ann = cluster.ref(followers.get(0), new Seats()).ask(new Book("ann"));
    var bob = cluster.ref(followers.get(1), new Seats()).ask(new Book("bob"));

    cluster.inEveryOrder().with("crash the leader", () -> cluster.crash(leader)).run();

    assertThat(List.of(cluster.await(ann), cluster.await(bob))).containsExactlyInAnyOrder(1, 2);
  }
  // docs: end
}
