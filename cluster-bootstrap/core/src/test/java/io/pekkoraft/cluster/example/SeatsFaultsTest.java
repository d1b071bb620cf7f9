package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.example.Seats.Book;
import io.pekkoraft.cluster.example.Seats.State;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;

/** Tests a replicated state under random faults. The page docs/testkit.md shows this test. */
@Tag("slow")
class SeatsFaultsTest {
  // docs: begin faults
  static final RaftTestKit KIT = RaftTestKit.replicating(new Seats()).drift(0.05);

  @RaftTest(seeds = 6)
  void no_confirmed_booking_is_lost_and_none_is_doubled(Cluster cluster) {
    ReplicatedRef<State> seats = cluster.ref("a", new Seats());
    AtomicInteger guests = new AtomicInteger();
    Map<String, Integer> confirmed = new HashMap<>();
    cluster.every(
        Duration.ofSeconds(1),
        () -> {
          if (guests.get() < 50) {
            String guest = "guest " + guests.incrementAndGet();
            seats.ask(new Book(guest)).thenAccept(seat -> confirmed.put(guest, seat));
          }
        });

    cluster.faults(Duration.ofSeconds(60));
    cluster.elapse(Duration.ofSeconds(20)); // all 50 requests end
    cluster.checkRecovery();

    List<String> seated = cluster.await(seats.state()).guests();
    assertThat(seated).doesNotHaveDuplicates();
    assertThat(confirmed).isNotEmpty();
    confirmed.forEach((guest, seat) -> assertThat(seated.get(seat - 1)).isEqualTo(guest));
  }
  // docs: end
}
