package io.pekkoraft.singleton;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import scala.jdk.javaapi.OptionConverters;

/** Finds settings for Pekko's singleton that have no effect when pekko-raft runs the singleton. */
final class UnusedSettings {
  private static final String ROLE = "pekko.cluster.singleton.role";
  private static final String PEKKO_BUFFER = "pekko.cluster.singleton-proxy.buffer-size";
  private static final String OWN_BUFFER = SingletonConfiguration.ROOT + ".buffer-size";
  private static final String DEPLOYMENT = "pekko.actor.deployment";

  /** The keys and sections that decide where and when Pekko starts an instance. */
  private static final List<String> PATHS =
      List.of(
          "pekko.cluster.singleton",
          "pekko.cluster.singleton-proxy",
          "pekko.cluster.down-removal-margin",
          "pekko.cluster.min-nr-of-members",
          "pekko.cluster.role",
          "pekko.cluster.multi-data-center.self-data-center");

  private UnusedSettings() {}

  /** Returns the unused settings for a singleton of {@link RaftSingleton#init}. */
  static List<String> ofInit(Config config, String name, RaftSingletonSettings used) {
    Map<String, String> unused = configured(config, name);
    unused.remove(ROLE, used.role().orElse(""));
    unused.remove(PEKKO_BUFFER, Integer.toString(used.bufferSize()));
    return lines(unused);
  }

  /** Returns the unused settings for a singleton of {@link RaftClusterSingleton}. */
  static List<String> ofSetup(Config config, String name, ClusterSingletonSettings given) {
    Map<String, String> unused = configured(config, name);
    unused.remove(ROLE);
    unused.remove(PEKKO_BUFFER);
    unused.keySet().removeIf(key -> key.endsWith(".min-nr-of-members"));
    if (config.getInt(OWN_BUFFER) != given.bufferSize()) {
      addChosen(config, OWN_BUFFER, unused);
    }
    Map<String, String> inCode = values(given);
    values(ClusterSingletonSettings.fromConfig(config.getConfig("pekko.cluster")))
        .forEach(inCode::remove);
    inCode.forEach((field, value) -> unused.put("ClusterSingletonSettings." + field, value));
    return lines(unused);
  }

  private static Map<String, String> values(ClusterSingletonSettings settings) {
    Map<String, String> values = new TreeMap<>();
    values.put("removalMargin", settings.removalMargin().toMillis() + " ms");
    values.put("handOverRetryInterval", settings.handOverRetryInterval().toMillis() + " ms");
    values.put(
        "singletonIdentificationInterval",
        settings.singletonIdentificationInterval().toMillis() + " ms");
    OptionConverters.toJava(settings.dataCenter())
        .ifPresent(center -> values.put("dataCenter", center));
    OptionConverters.toJava(settings.leaseSettings())
        .ifPresent(lease -> values.put("leaseSettings", lease.leaseImplementation()));
    return values;
  }

  private static Map<String, String> configured(Config config, String name) {
    Map<String, String> chosen = new TreeMap<>();
    PATHS.forEach(path -> addChosen(config, path, chosen));
    for (String key : config.getObject(DEPLOYMENT).keySet()) {
      if (deploysPekkosActors(key, name)) {
        addChosen(config, DEPLOYMENT + "." + ConfigUtil.quoteString(key), chosen);
      }
    }
    return chosen;
  }

  private static boolean deploysPekkosActors(String key, String name) {
    String top = key.replaceFirst("^/", "").split("/", -1)[0];
    return top.startsWith("singleton")
        && Stream.of("singletonManager" + name, "singletonProxy" + name + "-no-dc")
            .anyMatch(actor ->
                top.endsWith("*") ? actor.startsWith(top.replace("*", "")) : actor.equals(top));
  }

  /**
   * Adds the settings at or below {@code path} whose values the application has set. Defaults and
   * values from pekko-raft's own include files are left out.
   */
  private static void addChosen(Config config, String path, Map<String, String> chosen) {
    for (Map.Entry<String, ConfigValue> entry : config.withOnlyPath(path).entrySet()) {
      String file = Objects.toString(entry.getValue().origin().resource(), "");
      if (!file.matches("(reference|pekko-raft-(cluster|cluster-off|dev))\\.conf")) {
        chosen.put(entry.getKey(), String.valueOf(entry.getValue().unwrapped()));
      }
    }
  }

  private static List<String> lines(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(entry -> !entry.getValue().isEmpty())
        .map(entry -> entry.getKey() + " = " + entry.getValue())
        .toList();
  }
}
