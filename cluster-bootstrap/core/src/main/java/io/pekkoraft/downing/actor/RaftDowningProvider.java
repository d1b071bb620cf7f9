package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.DowningProvider;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * The downing provider that leaves decisions to the coordination group. The {@link AgentActor} does
 * the work. This class does not start that actor, because the actor must also run without this
 * provider. That happens during a rolling switch, while an application still uses the Split Brain
 * Resolver.
 */
public final class RaftDowningProvider extends DowningProvider {

  /** Called by Pekko. */
  public RaftDowningProvider(ActorSystem system) {
    requireNodeLease(system.settings().config());
  }

  static void requireNodeLease(Config config) {
    if (!DowningSettings.holdsLease(config)) {
      throw new ConfigurationException(
          "Downing by the log needs "
              + DowningSettings.MODE
              + " = on. Include pekko-raft-cluster.conf and keep that setting, or remove the"
              + " include. In a test, include pekko-raft-test.conf after your configuration.");
    }
  }

  /**
   * Returns a short margin, so that Sharding's replicator learns of a removal before the shard
   * coordinator does. Otherwise the coordinator's next write waits for the removed node. The margin
   * is not needed for safety, because shards and singletons get their leases only after the removed
   * node is expelled.
   */
  @Override
  public FiniteDuration downRemovalMargin() {
    return FiniteDuration.apply(100, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns an actor that does nothing. Without one, Pekko would log that nodes have to be downed
   * by hand.
   */
  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(Props.empty());
  }
}
