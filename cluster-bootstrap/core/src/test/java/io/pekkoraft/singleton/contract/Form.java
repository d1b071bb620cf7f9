package io.pekkoraft.singleton.contract;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.singleton.RaftClusterSingleton;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.RaftSingletonSettings;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * The ways to run a singleton that the contract tests compare. The first two use Pekko's singleton,
 * and the last two use ours.
 */
enum Form {
  PEKKO_WITH_RESOLVER,
  PEKKO_WITH_OUR_DOWNING,
  SETUP,
  RAFT_SINGLETON;

  boolean isOurs() {
    return this == SETUP || this == RAFT_SINGLETON;
  }

  ActorSystem<Void> start(String name, String settings) {
    String downing =
        this == PEKKO_WITH_OUR_DOWNING
            ? "include classpath(\"pekko-raft-cluster.conf\")\n"
            : """
            include classpath("pekko-raft-application.conf")
            pekko.cluster {
              downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
              down-removal-margin = 1 s
            }
            """;
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(
                ConfigFactory.load(ConfigFactory.parseString(downing + settings))));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            name,
            this == SETUP ? setup.and(RaftClusterSingleton.setup()) : setup);
    if (isOurs()) {
      var unused = RaftSingleton.get(system); // Starts this node's member.
    }
    return system;
  }

  /**
   * Initializes the singleton, and returns its proxy. For {@link RaftSingleton}, it converts
   * Pekko's {@code SingletonActor} and drops the settings that have no equivalent.
   */
  ActorRef<String> init(ActorSystem<?> system, SingletonActor<String> actor) {
    if (this != RAFT_SINGLETON) {
      return ClusterSingleton.get(system).init(actor);
    }
    RaftSingletonActor<String> ours =
        RaftSingletonActor.of(actor.behavior(), actor.name()).withProps(actor.props());
    if (actor.stopMessage().isDefined()) {
      ours = ours.withStopMessage(actor.stopMessage().get());
    }
    if (actor.settings().isDefined()) {
      ClusterSingletonSettings given = actor.settings().get();
      RaftSingletonSettings settings =
          RaftSingletonSettings.create(system).withBufferSize(given.bufferSize());
      ours =
          ours.withSettings(
              given.role().isEmpty() ? settings : settings.withRole(given.role().get()));
    }
    return RaftSingleton.get(system).init(ours);
  }
}
