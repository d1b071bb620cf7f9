package io.pekkoraft.spread;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.List;

/** The settings below {@code pekko-raft.spread-leaders}, which {@code reference.conf} explains. */
public record SpreadSettings(
    boolean enabled, Duration interval, Duration steadyFor, List<String> except) {
  private static final String BLOCK = "pekko-raft.spread-leaders.";

  /**
   * @throws ConfigException if a value has the wrong type or is out of range; the message names its
   *     key
   */
  public static SpreadSettings from(Config config) {
    return new SpreadSettings(
        config.getBoolean(BLOCK + "enabled"),
        duration(config, BLOCK + "interval", Duration.ofMillis(10)),
        duration(config, BLOCK + "steady-for", Duration.ofSeconds(1)),
        config.getStringList(BLOCK + "except"));
  }

  private static Duration duration(Config config, String key, Duration least) {
    Duration value = config.getDuration(key);
    if (value.compareTo(least) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw new ConfigException.BadValue(
          config.getValue(key).origin(),
          key,
          "must be between " + least.toMillis() + " ms and 1 day");
    }
    return value;
  }
}
