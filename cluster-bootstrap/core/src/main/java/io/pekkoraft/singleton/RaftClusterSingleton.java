package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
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
 * Redirects an existing application's calls of {@code ClusterSingleton.get(system).init(...)} to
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
 * <p>These singletons are not rebalanced. They need a majority of the coordination group, and move
 * much sooner than Pekko's when their host stops responding. {@code docs/singleton.md} lists the
 * differences. If the application uses settings that have no effect here, a warning is logged that
 * names them.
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
    LOG.info(
        "pekko-raft runs the singletons of ClusterSingleton.init. Unlike Pekko's own, they pause"
            + " while the coordination group has no leader, and move as soon as their host's lease"
            + " has ended. docs/singleton.md lists the differences.");
  }

  /** Returns the setup that replaces Pekko's {@code ClusterSingleton} extension with this class. */
  public static ClusterSingletonSetup setup() {
    return new ClusterSingletonSetup(RaftClusterSingleton::new);
  }

  /**
   * Starts a singleton with {@link RaftSingleton#init}. As in Pekko, the stop message is optional,
   * a later call for the same singleton may name another role, and the instance waits for {@code
   * min-nr-of-members}.
   *
   * @throws IllegalArgumentException if {@code pekko-raft.singleton.names} is not empty and does
   *     not list the singleton's name, or if the settings name a data center other than this node's
   */
  @Override
  public <M> ActorRef<M> init(SingletonActor<M> singleton) {
    ClusterSingletonSettings theirs =
        OptionConverters.toJava(singleton.settings())
            .orElseGet(() -> ClusterSingletonSettings.create(system));
    refuseDataCenter(singleton.name(), theirs);
    RaftSingletonActor<M> ours =
        RaftSingletonActor.of(singleton.behavior(), shortened(singleton.name()))
            .withProps(singleton.props())
            .withSettings(settings(theirs));
    Optional<M> stopMessage = OptionConverters.toJava(singleton.stopMessage());
    return RaftSingleton.get(system)
        .start(
            stopMessage.isPresent() ? ours.withStopMessage(stopMessage.get()) : ours,
            /* followsPekko= */ true,
            used -> UnusedSettings.ofSetup(system.settings().config(), singleton.name(), theirs));
  }

  /**
   * Replaces the end of a name that is too long with a hash. Pekko allows names of any length, but
   * {@link RaftSingletonActor} does not.
   */
  private static String shortened(String name) {
    if (name.length() <= RaftSingletonActor.LONGEST_NAME) {
      return name;
    }
    // Replace '%', because the substring could end in the middle of an escape such as %20.
    String start = name.substring(0, RaftSingletonActor.LONGEST_NAME / 2).replace('%', '_');
    return start + "-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  private RaftSingletonSettings settings(ClusterSingletonSettings theirs) {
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
              + "' is requested in the data center '"
              + dataCenter.get()
              + "', but this node is in '"
              + own
              + "': a singleton belongs to the coordination group of this process, regardless of"
              + " data centers. Leave the data center out of the settings.");
    }
  }
}
