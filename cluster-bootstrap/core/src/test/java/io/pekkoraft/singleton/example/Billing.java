package io.pekkoraft.singleton.example;

import com.typesafe.config.Config;
import io.pekkoraft.singleton.FencingToken;
import io.pekkoraft.singleton.RaftClusterSingleton;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.RaftSingletonSettings;
import io.pekkoraft.singleton.example.InvoiceNumbers.Command;
import io.pekkoraft.singleton.example.InvoiceNumbers.Issued;
import io.pekkoraft.singleton.example.InvoiceNumbers.Next;
import io.pekkoraft.singleton.example.InvoiceNumbers.Stop;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The application that {@code docs/singleton.md} shows. */
final class Billing {
  private Billing() {}

  // docs: begin init
  static ActorRef<Command> start(ActorSystem<?> system, InvoiceTable table) {
    return RaftSingleton.get(system).init(invoiceNumbers(table));
  }

  static RaftSingletonActor<Command> invoiceNumbers(InvoiceTable table) {
    return RaftSingletonActor.of(token -> supervised(table, token), "invoice-numbers")
        .withStopMessage(Stop.STOP)
        .withProps(DispatcherSelector.blocking()); // because it waits for the database
  }

  static Behavior<Command> supervised(InvoiceTable table, FencingToken token) {
    return Behaviors.supervise(InvoiceNumbers.create(table, token))
        .onFailure(
            SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(200), Duration.ofSeconds(2), 0.2));
  }

  // docs: end

  static CompletionStage<Issued> next(ActorSystem<?> system, ActorRef<Command> proxy) {
    // docs: begin ask
    CompletionStage<Issued> issued =
        AskPattern.ask(proxy, Next::new, Duration.ofSeconds(5), system.scheduler());
    // docs: end
    return issued;
  }

  static ActorRef<Command> startOnBackend(ActorSystem<?> system, InvoiceTable table) {
    // docs: begin role
    RaftSingletonSettings onBackend = RaftSingletonSettings.create(system).withRole("backend");
    ActorRef<Command> proxy =
        RaftSingleton.get(system).init(invoiceNumbers(table).withSettings(onBackend));
    // docs: end
    return proxy;
  }

  static ActorSystem<Void> inPlaceOfClusterSingleton(Behavior<Void> guardian, Config config) {
    // docs: begin setup
    ActorSystemSetup setup =
        ActorSystemSetup.create(BootstrapSetup.create(config), RaftClusterSingleton.setup());
    ActorSystem<Void> system = ActorSystem.create(guardian, "billing", setup);
    // docs: end
    return system;
  }
}
