package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;

/** Tests a real actor that uses a simulated group. */
class ClerkTest {
  private static final ActorTestKit ACTORS = ActorTestKit.create();

  record Order(String command, ActorRef<String> replyTo) {}

  static Behavior<Order> clerk(RaftGroup inventory) {
    return Behaviors.receiveMessage(
        order -> {
          inventory
              .propose(order.command().getBytes(UTF_8), Duration.ofSeconds(5))
              .thenApply(
                  outcome ->
                      outcome instanceof Outcome.Committed done
                          ? new String(done.result(), UTF_8)
                          : "not confirmed")
              .thenAccept(order.replyTo()::tell);
          return Behaviors.same();
        });
  }

  @RaftTest(stateMachine = Inventory.class, seeds = 3)
  void a_reservation_survives_the_loss_of_the_leader(Cluster cluster) {
    String leader = cluster.awaitLeader();
    cluster.elapse(100); // the followers learn who leads
    ActorRef<Order> clerk = ACTORS.spawn(clerk(cluster.group(cluster.others(leader).get(0))));
    TestProbe<String> customer = ACTORS.createTestProbe();
    Callable<String> reply = () -> customer.receiveMessage(Duration.ofSeconds(10));

    clerk.tell(new Order("reserve lamp ann", customer.ref()));
    assertThat(cluster.serving(reply)).isEqualTo("done");

    cluster.crash(leader);
    cluster.awaitLeader();
    cluster.elapse(100); // the followers learn who leads
    clerk.tell(new Order("reserve lamp bob", customer.ref()));
    assertThat(cluster.serving(reply)).isEqualTo("refused");
  }

  @AfterAll
  static void terminate() {
    ACTORS.shutdownTestKit();
  }
}
