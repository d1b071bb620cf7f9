package io.pekkoraft.testkit.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Creates the state machines and handles of a replicated state in a simulation.
 *
 * @param system provides the serializers and the default timeout. No member runs in it
 */
public record ReplicatedClients(Replicated<?> definition, ActorSystem<?> system) {

  private static final Config LOCAL =
      ConfigFactory.parseString(
          """
          pekko.actor.provider = local
          pekko.daemonic = on
          pekko.extensions = []
          pekko.actor.typed.extensions = []
          pekko.actor.typed.library-extensions = []
          pekko.coordinated-shutdown.exit-jvm = off
          pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
          pekko.jvm-shutdown-hooks = off
          """);

  /** The actor system that all tests share. It opens no port, and does not keep the JVM alive. */
  private static @Nullable ActorSystem<?> shared;

  /** Creates an instance that uses the serializers of the test's {@code application.conf}. */
  public static synchronized ReplicatedClients of(Replicated<?> definition) {
    if (shared == null) {
      shared = newSystem(ConfigFactory.load());
    }
    return new ReplicatedClients(definition, shared);
  }

  /** Starts an actor system without the journal and the other services of the configuration. */
  public static ActorSystem<?> newSystem(Config application) {
    return ActorSystem.create(
        Behaviors.ignore(), "raft-test-serializers", LOCAL.withFallback(application));
  }

  /**
   * Returns the argument. Throws if it is null, which means that the test has no replicated state.
   */
  public static ReplicatedClients required(@Nullable ReplicatedClients clients) {
    if (clients == null) {
      throw new IllegalStateException(
          "this test runs no replicated state; use @RaftTest(replicated = ...) or"
              + " RaftTestKit.replicating");
    }
    return clients;
  }

  public StateMachine newStateMachine() {
    return ReplicatedInternals.checkedStateMachine(definition, system);
  }

  /** Returns a function that describes a serialized command by its {@code toString}. */
  public Function<byte[], String> commandsInWords() {
    return ReplicatedInternals.commandReader(system).andThen(String::valueOf);
  }

  public ReplicatedRef<?> newRef(SimulatedGroup member) {
    return ReplicatedInternals.ref(definition, system, member, member.scheduler(), member.errors());
  }
}
