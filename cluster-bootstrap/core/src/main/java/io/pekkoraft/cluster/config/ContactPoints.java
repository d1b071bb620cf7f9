package io.pekkoraft.cluster.config;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.address.Candidates;
import io.pekkoraft.cluster.address.ClusterCandidates;
import io.pekkoraft.cluster.address.DiscoveryCandidates;
import io.pekkoraft.cluster.config.AddressSettings.From;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Creates the configured source of addresses at which members may run: Pekko Cluster or Pekko
 * Discovery.
 */
public final class ContactPoints {
  private ContactPoints() {}

  /**
   * Returns the source that the settings select.
   *
   * @param own this process's address
   * @throws OperatorException if the source cannot be used as it is configured
   */
  public static Candidates of(ActorSystem<?> system, AddressSettings addresses, String own) {
    if (addresses.from() == From.CLUSTER) {
      String provider = system.settings().config().getString("pekko.actor.provider");
      if (!provider.equals("cluster")) {
        throw OperatorException.configuration(
            "pekko-raft.addresses.from = cluster needs pekko.actor.provider = cluster, but the"
                + " provider is '"
                + provider
                + "'.");
      }
      return new ClusterCandidates(system, addresses.clusterRole());
    }
    try {
      AddressSettings.Discovery settings = addresses.discovery();
      return new DiscoveryCandidates(
          system,
          settings.method(),
          settings.serviceName(),
          settings.portName(),
          settings.protocol(),
          settings.lookupTimeout(),
          own);
    } catch (NoClassDefFoundError missing) {
      throw OperatorException.configuration(
          "pekko-raft.addresses.from = discovery needs the library pekko-discovery.");
    } catch (RuntimeException wrong) {
      throw OperatorException.configuration(
          "Pekko Discovery (pekko-raft.addresses.discovery, pekko.discovery) cannot be used: "
              + wrong.getMessage());
    }
  }
}
