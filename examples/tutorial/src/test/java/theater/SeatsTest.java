package theater;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import java.util.concurrent.CompletionStage;
import theater.Seats.GetOwner;
import theater.Seats.Reserve;

class SeatsTest {
  @RaftTest(replicated = Seats.class, seeds = 20)
  void a_broken_network_does_not_sell_a_seat_twice(Cluster cluster) {
    String oldLeader = cluster.awaitLeader();
    assertEquals("ann", cluster.ask(oldLeader, new Reserve("1", "ann")));

    // Bob asks the leader just after the network has cut it off. He has to wait.
    cluster.isolate(oldLeader);
    CompletionStage<String> replyToBob =
        cluster.ref(oldLeader, new Seats()).ask(new Reserve("2", "bob"));

    // The other two members elect a new leader, which gives the same seat to Eve.
    String newLeader = cluster.awaitLeaderAmong(cluster.others(oldLeader));
    assertEquals("eve", cluster.ask(newLeader, new Reserve("2", "eve")));

    // When the network is repaired, Bob learns that he came too late.
    cluster.heal();
    assertEquals("eve", cluster.await(replyToBob));
    for (String member : cluster.members()) {
      assertEquals("ann", cluster.read(member, new GetOwner("1")));
      assertEquals("eve", cluster.read(member, new GetOwner("2")));
    }
  }
}
