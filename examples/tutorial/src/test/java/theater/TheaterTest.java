package theater;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import theater.Seats.GetOwner;
import theater.Seats.Reserve;

/** Runs three whole processes of the theater, with its application.conf, under random faults. */
class TheaterTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private record Ticket(String seat, String owner) {}

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Seats.State>> seats =
      new IdentityHashMap<>();
  private final List<Ticket> tickets = new ArrayList<>();
  private int customers;

  final ApplicationTestKit kit = ApplicationTestKit.of(this::main);

  /** Starts the seats as {@link Main} does. A timer takes the place of the keyboard. */
  private void main(ActorSystem<?> system) {
    seats.put(system, PekkoRaft.get(system).start(new Seats()));
    system
        .scheduler()
        .scheduleWithFixedDelay(SECOND, SECOND, () -> reserve(system), system.executionContext());
  }

  /** Three customers in a row want the same seat. */
  private void reserve(ActorSystem<?> system) {
    String seat = "A" + customers / 3;
    seats
        .get(system)
        .ask(new Reserve(seat, "customer " + customers++))
        .thenAccept(owner -> tickets.add(new Ticket(seat, owner)));
  }

  @ApplicationTest(seeds = 1)
  void every_reply_names_the_lasting_owner_of_its_seat(ApplicationCluster cluster) {
    cluster.faults(Duration.ofSeconds(30));
    cluster.elapse(Duration.ofSeconds(10));

    assertFalse(tickets.isEmpty());
    for (Ticket ticket : List.copyOf(tickets)) {
      var owner = cluster.on("a", system -> seats.get(system).read(new GetOwner(ticket.seat())));
      assertEquals(ticket.owner(), cluster.await("the owner", LIMIT, owner));
    }
  }
}
