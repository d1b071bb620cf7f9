package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.example.Seats.Book;
import io.pekkoraft.cluster.example.Seats.State;
import io.pekkoraft.replicated.ReplicatedActor;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedRequest;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;

/** Tests an actor that has a replicated state. The page docs/testkit.md shows this test. */
class SeatsActorTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(
          ConfigFactory.parseString("pekko.actor.testkit.typed.single-expect-default = 10s"));

  // docs: begin actor
  @RaftTest(replicated = Seats.class, seeds = 2)
  void an_actor_goes_on_booking_after_the_loss_of_the_leader(Cluster cluster) {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    ReplicatedRef<State> handle = new Seats().ref(ACTORS.system(), cluster.group(follower));
    ActorRef<ReplicatedRequest<State>> seats = ACTORS.spawn(ReplicatedActor.create(handle));
    TestProbe<StatusReply<Integer>> guest = ACTORS.createTestProbe();

    seats.tell(ReplicatedRequest.command(new Book("ann"), guest.ref()));
    assertThat(cluster.serving(guest::receiveMessage).getValue()).isEqualTo(1);

    cluster.crash(leader);
    cluster.awaitLeaderAmong(cluster.others(leader));
    seats.tell(ReplicatedRequest.command(new Book("bob"), guest.ref()));
    assertThat(cluster.serving(guest::receiveMessage).getValue()).isEqualTo(2);
    ACTORS.stop(seats);
  }

  // docs: end

  @AfterAll
  static void terminate() {
    ACTORS.shutdownTestKit();
  }
}
