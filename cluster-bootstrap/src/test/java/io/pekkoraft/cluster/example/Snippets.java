package io.pekkoraft.cluster.example;

import com.typesafe.config.Config;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.singleton.RaftClusterSingleton;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.example.InvoiceNumbers;
import io.pekkoraft.singleton.example.InvoiceNumbers.Command;
import io.pekkoraft.singleton.example.InvoiceNumbers.Stop;
import io.pekkoraft.singleton.example.InvoiceTable;
import io.pekkoraft.testkit.scenario.ScenarioTests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.Logger;

/**
 * The short snippets of the documentation, for the compiler. {@code DocumentedBlocksTest} compares
 * them with the pages.
 */
final class Snippets {
  private Snippets() {}

  static void group(ActorSystem<?> system, byte[] command, byte[] query, Logger log) {
    RaftGroup counter = PekkoRaft.get(system).start("counter", new Counter());
    counter.propose(command, Duration.ofSeconds(5)).thenAccept(outcome -> {});

    counter
        .read(query, ReadConsistency.linearizable(), Duration.ofSeconds(5))
        .thenAccept(outcome -> {});

    RaftSession session = counter.session(Duration.ofMinutes(1));
    session.propose(command, Duration.ofSeconds(30)).thenAccept(outcome -> {});

    Runnable end = counter.subscribe(event -> log.info("{}", event));
    end.run();
  }

  static ActorRef<Command> singleton(ActorSystem<?> system, InvoiceTable table) {
    ActorRef<Command> numbers =
        RaftSingleton.get(system)
            .init(
                RaftSingletonActor.of(
                        token -> InvoiceNumbers.create(table, token), "invoice-numbers")
                    .withStopMessage(Stop.STOP));
    return numbers;
  }

  static ActorSystem<Void> inPlaceOfClusterSingleton(Behavior<Void> guardian, Config config) {
    return ActorSystem.create(
        guardian,
        "billing",
        ActorSystemSetup.create(BootstrapSetup.create(config), RaftClusterSingleton.setup()));
  }

  /** Abstract, since this module has no scenarios to run. */
  abstract static class Scenarios {
    @TestFactory
    Stream<DynamicNode> scenarios() {
      return ScenarioTests.in(Path.of("src/test/resources/scenarios"));
    }
  }
}
