package io.pekkoraft.singleton.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.example.InvoiceNumbers.Command;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/**
 * Runs the example of {@code docs/singleton.md} on three simulated processes, which serialize their
 * messages with Jackson.
 */
class BillingTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final InvoiceTable table = new InvoiceTable();

  @Test
  void numbering_continues_after_a_database_failure_a_handover_and_a_crash() {
    try (ApplicationCluster cluster = kit(Billing::start).start()) {
      String first = awaitHost(cluster);
      assertThat(next(cluster, cluster.others(first).get(0))).isEqualTo(1);

      table.failOnce();
      assertThatThrownBy(() -> next(cluster, first)).hasCauseInstanceOf(TimeoutException.class);
      assertThat(next(cluster, first)).isEqualTo(2);
      assertThat(hosts(cluster)).containsExactly(first);

      cluster.terminate(first);
      String second = awaitHost(cluster);
      cluster.start(first);
      assertThat(next(cluster, first)).isEqualTo(3);

      cluster.crash(second);
      assertThat(next(cluster, awaitHost(cluster))).isEqualTo(4);
    }
  }

  @Test
  void only_the_process_with_the_role_hosts_the_instance() {
    try (ApplicationCluster cluster =
        kit(Billing::startOnBackend)
            .config("c", "pekko-raft.singleton.roles = [backend]")
            .start()) {
      assertThat(awaitHost(cluster)).isEqualTo("c");
      cluster.terminate("c");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(hosts(cluster)).isEmpty();
    }
  }

  private ApplicationTestKit kit(BiFunction<ActorSystem<?>, InvoiceTable, ActorRef<Command>> main) {
    return ApplicationTestKit.of(system -> assertThat(main.apply(system, table)).isNotNull())
        .config(
            """
            include classpath("pekko-raft-application.conf")
            pekko.actor.serialization-bindings { "%s" = jackson-cbor }
            """
                .formatted(CborSerializable.class.getName()));
  }

  /**
   * Asks for the next number. Calling {@code Billing.start} again only returns the existing proxy.
   */
  private long next(ApplicationCluster cluster, String process) {
    var issued = cluster.on(process, system -> Billing.next(system, Billing.start(system, table)));
    return cluster.await("a number", LIMIT, issued).number();
  }

  private static String awaitHost(ApplicationCluster cluster) {
    cluster.await("an instance", LIMIT, () -> hosts(cluster).size() == 1);
    return hosts(cluster).get(0);
  }

  private static List<String> hosts(ApplicationCluster cluster) {
    return cluster.names().stream()
        .filter(cluster::isRunning)
        .filter(process -> isHost(cluster.system(process)))
        .toList();
  }

  private static boolean isHost(ActorSystem<?> system) {
    return RaftSingleton.get(system).status("invoice-numbers").orElseThrow().token().isPresent();
  }
}
