package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.example.Seats.Book;
import io.pekkoraft.cluster.example.Seats.State;
import io.pekkoraft.cluster.example.Seats.Taken;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** The tests of a replicated state that docs/testkit.md shows. */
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
        .hasMessageContaining("a guest needs a name");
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

  // docs: begin faults
  static final RaftTestKit KIT = RaftTestKit.replicating(new Seats()).members(5).drift(0.05);

  @RaftTest(seeds = 3)
  void no_confirmed_booking_is_lost_and_none_is_doubled(Cluster cluster) {
    ReplicatedRef<State> seats = cluster.ref("a", new Seats());
    AtomicInteger guests = new AtomicInteger();
    Map<String, Integer> confirmed = new HashMap<>();
    cluster.every(
        Duration.ofMillis(500),
        () -> {
          if (guests.get() < 50) {
            String guest = "guest " + guests.incrementAndGet();
            seats.ask(new Book(guest)).thenAccept(seat -> confirmed.put(guest, seat));
          }
        });

    cluster.faults(Duration.ofSeconds(20));
    cluster.elapse(Duration.ofSeconds(20)); // all 50 requests end
    cluster.checkRecovery();

    List<String> seated = cluster.await(seats.state()).guests();
    assertThat(seated).doesNotHaveDuplicates();
    assertThat(confirmed).isNotEmpty();
    confirmed.forEach((guest, seat) -> assertThat(seated.get(seat - 1)).isEqualTo(guest));
  }
  // docs: end
}
