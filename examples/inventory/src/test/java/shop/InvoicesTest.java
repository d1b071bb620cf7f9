package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;

/** Asks the event-sourced singleton on three simulated processes. */
class InvoicesTest {
  // docs: begin power
  final ApplicationTestKit kit = ApplicationTestKit.of(Invoices::init);

  @ApplicationTest(seeds = 2)
  void the_numbers_survive_a_power_loss_of_all_machines(ApplicationCluster cluster) {
    assertThat(issue(cluster, "a", "tea")).isEqualTo(1);

    cluster.names().forEach(cluster::losePower);
    cluster.names().forEach(cluster::start);
    assertThat(issue(cluster, "b", "milk")).isEqualTo(2);
    assertThat(issue(cluster, "c", "tea")).isEqualTo(1);
  }

  private static int issue(ApplicationCluster cluster, String process, String order) {
    var reply = cluster.on(process, system -> Invoices.issue(system, order));
    return cluster.await("an invoice number", Duration.ofSeconds(30), reply);
  }
  // docs: end
}
