package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.List;

/**
 * Determines whether a setting comes from the defaults, from {@code pekko-raft-cluster.conf}, or
 * from the application.
 */
final class SettingOrigins {
  static final String INCLUDE = "pekko-raft-cluster.conf";
  private static final String NESTED = "pekko-raft-application.conf";

  private SettingOrigins() {}

  static boolean isDefault(Config config, String key) {
    return isFrom("reference.conf", config.getValue(key));
  }

  static boolean isIncluded(Config config, String key) {
    return config.hasPath(key) && isFrom(INCLUDE, config.getValue(key));
  }

  /**
   * The Pekko settings whose values come from {@code pekko-raft-cluster.conf} or from {@code
   * pekko-raft-application.conf}, which that file includes, each as {@code key = value}.
   */
  static List<String> included(Config config) {
    return config.withOnlyPath("pekko").entrySet().stream()
        .filter(entry -> isFrom(INCLUDE, entry.getValue()) || isFrom(NESTED, entry.getValue()))
        .map(entry -> entry.getKey() + " = " + entry.getValue().unwrapped())
        .sorted()
        .toList();
  }

  private static boolean isFrom(String resource, ConfigValue value) {
    return resource.equals(value.origin().resource());
  }
}
