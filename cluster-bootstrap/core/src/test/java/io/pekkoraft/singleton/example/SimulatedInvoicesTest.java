package io.pekkoraft.singleton.example;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.singleton.FencingToken;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.example.InvoiceNumbers.Command;
import io.pekkoraft.singleton.example.InvoiceNumbers.Stop;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.junit.jupiter.api.Tag;

/**
 * Tests the singleton for invoice numbers on virtual time. {@code docs/testkit.md} shows this test.
 */
@Tag("slow")
class SimulatedInvoicesTest {
  // docs: begin singleton
  private static final String NAME = "invoice-numbers";
  private final InvoiceTable table = new InvoiceTable();
  private final Instances instances = Instances.of(NAME);

  /** The start-up code of each process. It differs from production only in {@code watched}. */
  private void main(ActorSystem<?> system) {
    RaftSingleton.get(system)
        .init(RaftSingletonActor.of(this::watched, NAME).withStopMessage(Stop.STOP));
  }

  private Behavior<Command> watched(FencingToken token) {
    return instances.observed(token.value(), InvoiceNumbers.create(table, token));
  }

  final ApplicationTestKit kit =
      ApplicationTestKit.of(this::main)
          .config("include classpath(\"pekko-raft-application.conf\")");

  @ApplicationTest(seeds = 2)
  void an_isolated_instance_is_replaced_and_its_token_refused(ApplicationCluster cluster) {
    cluster.await("an instance", Duration.ofSeconds(10), () -> instances.alive() == 1);
    long old = instances.newestToken();

    cluster.isolate(instances.processes().get(0));
    cluster.await("a successor", Duration.ofSeconds(2), () -> instances.newestToken() > old);
    table.next(instances.newestToken());
    assertThatThrownBy(() -> table.next(old)).hasMessageContaining("is over");
  }

  // docs: end

  @ApplicationTest(seeds = 2)
  void one_instance_remains_after_all_faults_have_healed(ApplicationCluster cluster) {
    cluster.await("an instance", Duration.ofSeconds(10), () -> instances.alive() == 1);
    cluster.isolate(instances.processes().get(0));
    cluster.await("the next instance", Duration.ofSeconds(2), () -> instances.tokens().size() == 2);

    cluster.heal();
    cluster.await("only the next instance", Duration.ofSeconds(5), () -> instances.alive() == 1);
    cluster.faults(Duration.ofSeconds(10));
    cluster.await("one instance in the end", Duration.ofSeconds(10), () -> instances.alive() == 1);
  }
}
