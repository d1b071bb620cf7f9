package io.pekkoraft.testkit.linearizability.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.linearizability.History;
import io.pekkoraft.testkit.linearizability.LinearizabilityChecker;
import io.pekkoraft.testkit.linearizability.Specification;
import io.pekkoraft.testkit.linearizability.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Shows a custom specification: a counter that hands out unique ticket numbers. */
class TicketsHistoryTest {

  enum Ask {
    NEXT,
    HOW_MANY
  }

  static final class Tickets implements Specification<Long, Ask, Long> {
    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long, Long> step(Long handedOut, Ask ask) {
      return switch (ask) {
        case NEXT -> new Step<>(handedOut + 1, handedOut + 1);
        case HOW_MANY -> new Step<>(handedOut, handedOut);
      };
    }
  }

  /** Runs four concurrent clients against the system under test, and checks their history. */
  private static Verdict check(LongSupplier next, LongSupplier howMany)
      throws InterruptedException {
    History<Ask, Long> history = new History<>();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      String name = "client " + i;
      Thread client =
          new Thread(() -> {
            for (int n = 0; n < 100; n++) {
              Ask ask = n % 3 == 0 ? Ask.HOW_MANY : Ask.NEXT;
              History.Call<Ask, Long> call = history.invoke(name, ask); // before sending
              call.returned((ask == Ask.NEXT ? next : howMany).getAsLong());
            }
          });
      clients.add(client);
      client.start();
    }
    for (Thread client : clients) {
      client.join();
    }
    return new LinearizabilityChecker<>(new Tickets()).check(history);
  }

  @Test
  void the_first_ticket_has_number_one() {
    History<Ask, Long> history = new History<>();

    History.Call<Ask, Long> call = history.invoke("client 1", Ask.NEXT); // before you send it
    call.returned(1L); // after the reply has arrived

    new LinearizabilityChecker<>(new Tickets()).check(history).orFail();
  }

  @Test
  void an_atomic_counter_is_linearizable() throws InterruptedException {
    AtomicLong counter = new AtomicLong();

    check(counter::incrementAndGet, counter::get).orFail();
  }

  @Test
  void a_counter_with_stale_reads_is_not_linearizable() throws InterruptedException {
    AtomicLong counter = new AtomicLong();

    Verdict verdict = check(counter::incrementAndGet, () -> Math.max(0, counter.get() - 50));

    assertThat(verdict).isInstanceOf(Verdict.NotLinearizable.class);
    System.out.println(((Verdict.NotLinearizable) verdict).explanation());
  }
}
