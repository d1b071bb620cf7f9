package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.ClusterSingletonSetup;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.OptionConverters;

/**
 * Makes an existing application's calls of {@code ClusterSingleton.get(system).init(...)} use
 * {@link RaftSingleton}. Pass {@link #setup} when you create the actor system, and change nothing
 * else:
 *
 * <pre>{@code
 * ActorSystem.create(
 *     guardian,
 *     "billing",
 *     ActorSystemSetup.create(BootstrapSetup.create(config), RaftClusterSingleton.setup()));
 * }</pre>
 *
 * <p>This does not replace Pekko's classic {@code ClusterSingletonManager}, which Cluster Sharding
 * uses.
 */
@StableApi
public final class RaftClusterSingleton extends ClusterSingleton {
  private static final Logger LOG = LoggerFactory.getLogger(RaftClusterSingleton.class);

  private final ActorSystem<?> system;

  private RaftClusterSingleton(ActorSystem<?> system) {
    this.system = system;
  }

  /** Returns the setup that replaces Pekko's {@code ClusterSingleton} extension with this class. */
  public static ClusterSingletonSetup setup() {
    return new ClusterSingletonSetup(RaftClusterSingleton::new);
  }

  /**
   * Starts a singleton with {@link RaftSingleton#init}. As in Pekko, the stop message is optional,
   * and an instance without one is simply stopped.
   *
   * @throws IllegalArgumentException in the other cases in which {@link RaftSingleton#init} throws
   *     it, and if the settings name a data center other than this node's
   */
  @Override
  public <M> ActorRef<M> init(SingletonActor<M> singleton) {
    RaftSingletonActor<M> ours =
        RaftSingletonActor.of(singleton.behavior(), singleton.name())
            .withProps(singleton.props())
            .withSettings(settings(singleton));
    Optional<M> stopMessage = OptionConverters.toJava(singleton.stopMessage());
    return RaftSingleton.get(system)
        .start(stopMessage.isPresent() ? ours.withStopMessage(stopMessage.get()) : ours);
  }

  private RaftSingletonSettings settings(SingletonActor<?> singleton) {
    Optional<ClusterSingletonSettings> given = OptionConverters.toJava(singleton.settings());
    ClusterSingletonSettings theirs =
        given.orElseGet(() -> ClusterSingletonSettings.create(system));
    refuseDataCenter(singleton.name(), theirs);
    if (theirs.leaseSettings().isDefined()) {
      LOG.warn(
          "Singleton '{}': the lease of its settings (or of pekko.cluster.singleton.use-lease) is"
              + " not used; the instance is leased by the coordination group.",
          singleton.name());
    }
    // Pekko's removal margin and retry intervals have no counterpart: nothing here waits for them.
    RaftSingletonSettings ours =
        RaftSingletonSettings.create(system).withBufferSize(theirs.bufferSize());
    Optional<String> role = OptionConverters.toJava(theirs.role());
    return role.isPresent() ? ours.withRole(role.get()) : ours;
  }

  private void refuseDataCenter(String name, ClusterSingletonSettings theirs) {
    Optional<String> dataCenter = OptionConverters.toJava(theirs.dataCenter());
    if (dataCenter.isEmpty()) {
      return;
    }
    String own =
        system.settings().config().getString("pekko.cluster.multi-data-center.self-data-center");
    if (!dataCenter.get().equals(own)) {
      throw new IllegalArgumentException(
          "singleton '"
              + name
              + "' is asked for in the data center '"
              + dataCenter.get()
              + "', but this node is in '"
              + own
              + "': a singleton belongs to the coordination group of this process, in whatever data"
              + " centers its members are. Leave the data center out of the settings (or"
              + " pekko.cluster.singleton-proxy.data-center).");
    }
    LOG.warn(
        "Singleton '{}': its data center '{}' is not used; there is one instance in the"
            + " coordination group, in whatever data centers its members are.",
        name,
        own);
  }
}
