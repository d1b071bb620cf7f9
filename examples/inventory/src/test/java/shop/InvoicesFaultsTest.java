package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** Lets all processes ask the event-sourced singleton during random faults. */
class InvoicesFaultsTest {
  // docs: begin faults
  private final List<Integer> confirmed = new ArrayList<>();
  private int orders;

  final ApplicationTestKit kit = ApplicationTestKit.of(this::orderEverySecond);

  private void orderEverySecond(ActorSystem<?> system) {
    Invoices.init(system);
    Runnable order = () -> Invoices.issue(system, "order " + ++orders).thenAccept(confirmed::add);
    Duration second = Duration.ofSeconds(1);
    system.scheduler().scheduleWithFixedDelay(second, second, order, system.executionContext());
  }

  @ApplicationTest(seeds = 2)
  void no_number_is_issued_twice(ApplicationCluster cluster) {
    cluster.faults(Duration.ofSeconds(60));

    int before = confirmed.size();
    cluster.await("more invoices", Duration.ofSeconds(60), () -> confirmed.size() > before + 10);
    assertThat(confirmed).doesNotHaveDuplicates();
  }

  // docs: end

  @Test
  void a_seed_repeats_its_run() {
    assertThat(new InvoicesFaultsTest().traceHash()).isEqualTo(traceHash());
  }

  private long traceHash() {
    try (ApplicationCluster cluster = kit.seed(7).start()) {
      cluster.elapse(Duration.ofSeconds(10));
      cluster.faults(Duration.ofSeconds(15));
      assertThat(confirmed).hasSizeGreaterThan(20); // enough for a snapshot
      return cluster.world().traceHash();
    }
  }
}
