package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if the coordinator of Pekko's Cluster Sharding is configured with a lease. Sharding does
 * not recover if that lease is lost.
 */
public final class CoordinatorLeaseCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLeaseCheck.class);

  /** This setting exists only if Sharding is on the class path. */
  private static final String LEASE = "pekko.cluster.sharding.coordinator-singleton.use-lease";

  private CoordinatorLeaseCheck() {}

  public static void warn(Config config) {
    if (config.hasPath(LEASE) && !config.getString(LEASE).isEmpty()) {
      LOG.warn(
          "Cluster Sharding's coordinator has the lease \"{}\". If it loses the lease, Pekko stops"
              + " the shard region on its node until the process restarts. Set {} = \"\"; if left"
              + " unset, that setting inherits pekko.cluster.singleton.use-lease. See"
              + " docs/leases.md.",
          config.getString(LEASE),
          LEASE);
    }
  }
}
