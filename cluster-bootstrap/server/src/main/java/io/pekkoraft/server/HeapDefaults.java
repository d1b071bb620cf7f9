package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.server.http.limits.HeapShares;
import java.util.HashMap;
import java.util.Map;

/** Lowers the packaged defaults that a small heap has no room for. The node's own file wins. */
final class HeapDefaults {
  private static final String LOG = "pekko-raft.retained-log-bytes";
  private static final String CONNECTIONS = "pekko.http.server.max-connections";

  private HeapDefaults() {}

  /** The settings that are lower than the packaged ones. */
  static Config of(HeapShares shares) {
    Config packaged =
        ConfigFactory.parseResources("pekko-raft-node.conf")
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    Map<String, Long> lower = new HashMap<>();
    if (shares.retainedLogBytes() < packaged.getBytes(LOG)) {
      lower.put(LOG, shares.retainedLogBytes());
    }
    if (shares.connections() < packaged.getInt(CONNECTIONS)) {
      lower.put(CONNECTIONS, shares.connections());
    }
    return ConfigFactory.parseMap(lower, "the size of the heap");
  }
}
