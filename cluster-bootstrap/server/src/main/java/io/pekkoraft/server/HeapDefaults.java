package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.server.http.limits.HeapShares;
import java.util.HashMap;
import java.util.Map;

/** Scales the packaged defaults to the heap size. The user's configuration overrides them. */
final class HeapDefaults {
  private static final String LOG = "pekko-raft.retained-log-bytes";
  private static final String CONNECTIONS = "pekko.http.server.max-connections";

  private HeapDefaults() {}

  /** Returns the settings that differ from the packaged defaults. */
  static Config of(HeapShares shares) {
    Config packaged =
        ConfigFactory.parseResources("pekko-raft-node.conf")
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    Map<String, Long> fitted = new HashMap<>();
    if (shares.retainedLogBytes() < packaged.getBytes(LOG)) {
      fitted.put(LOG, shares.retainedLogBytes());
    }
    if (shares.connections() < packaged.getInt(CONNECTIONS)) {
      fitted.put(CONNECTIONS, shares.connections());
    }
    fitted.put(KeyRoom.SETTING, shares.idempotencyKeyBytes());
    return ConfigFactory.parseMap(fitted, "the size of the heap");
  }
}
