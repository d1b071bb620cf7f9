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
 * Leaves downing to the log. The {@link AgentActor} does the work, and starts without this class,
 * because it also runs beside the Split Brain Resolver during a rolling switch.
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
   * Shards and singletons wait for the expulsion of a removed node by their leases, and that
   * includes the margin of a node that has left. But Sharding's replicator has to hear of the
   * removal before the coordinator does, or its write waits for the removed node.
   */
  @Override
  public FiniteDuration downRemovalMargin() {
    return FiniteDuration.apply(100, TimeUnit.MILLISECONDS);
  }

  /** Without an actor, Pekko would log that nodes have to be downed by hand. */
  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(Props.empty());
  }
}
