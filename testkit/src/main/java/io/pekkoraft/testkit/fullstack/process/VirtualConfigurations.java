package io.pekkoraft.testkit.fullstack.process;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adapts the configuration of an actor system to use the simulated dispatchers, scheduler and disk.
 * The results are cached, because merging configurations is a noticeable cost in short runs.
 */
public final class VirtualConfigurations {
  private static final String ARTERY = "pekko.remote.artery.";

  /** These lists follow the order of the class path, which differs between build tools. */
  private static final List<String> EXTENSIONS =
      List.of("pekko.library-extensions", "pekko.actor.typed.library-extensions");

  /** Pekko's extensions start first, and the typed ones last. Others keep their order. */
  private static final Comparator<String> EXTENSION_ORDER =
      Comparator.comparing((String name) -> name.endsWith("LoadTypedExtensions"))
          .thenComparing(name -> !name.startsWith("org.apache.pekko."))
          .thenComparing(name -> name.startsWith("org.apache.pekko.") ? name : "");

  /** Simulated machines have no operator who would run {@code raft init}. */
  private static final Config AUTO_INIT =
      ConfigFactory.parseString("pekko-raft.node.auto-init = on");

  /**
   * The cached results. They are keyed by the identity of the overrides, because comparing two
   * configurations costs as much as building one.
   */
  private final IdentityHashMap<Config, Config> made = new IdentityHashMap<>();

  /**
   * @param overrides settings that override {@code reference.conf} and {@code application.conf}
   * @param loader the class loader for those files
   */
  public Config of(Config overrides, ClassLoader loader) {
    return made.computeIfAbsent(
        overrides,
        given ->
            onVirtualTime(
                resolved(given.withFallback(AUTO_INIT).withFallback(application(loader)))));
  }

  /**
   * Loads the application's configuration. It may take values from variables that only production
   * sets. Most of those are hidden by the overrides, or are the addresses of Artery.
   */
  private static Config application(ClassLoader loader) {
    try {
      return ConfigFactory.load(loader);
    } catch (ConfigException.UnresolvedSubstitution unset) {
      Config reference = ConfigFactory.defaultReference(loader);
      return reference
          .withOnlyPath(ARTERY + "canonical")
          .withFallback(reference.withOnlyPath(ARTERY + "bind"))
          .withFallback(ConfigFactory.defaultOverrides(loader))
          .withFallback(ConfigFactory.defaultApplication(loader))
          .withFallback(ConfigFactory.defaultReferenceUnresolved(loader));
    }
  }

  private static Config resolved(Config config) {
    try {
      return config.resolve();
    } catch (ConfigException.UnresolvedSubstitution unset) {
      throw new IllegalArgumentException(
          unset.getMessage() + ". Give the test kit a value, as in config(\"NAME = value\")",
          unset);
    }
  }

  private static Config onVirtualTime(Config config) {
    Map<String, Object> forced = new HashMap<>();
    config
        .entrySet()
        .forEach(entry -> {
          String key = entry.getKey();
          boolean dispatcher =
              key.endsWith(".executor") && entry.getValue().valueType() == ConfigValueType.STRING;
          if (dispatcher) {
            forced.put(key, PumpedExecutors.class.getName());
            forced.put(
                key.substring(0, key.length() - "executor".length()) + "type",
                WatchedDispatchers.class.getName());
          }
        });
    forced.put(PumpedExecutors.LOG_DISPATCHER + ".executor", PumpedExecutors.class.getName());
    forced.put("pekko.loggers-dispatcher", PumpedExecutors.LOG_DISPATCHER);
    forced.put("pekko.actor.provider", SimulatedRefProvider.class.getName());
    forced.put("pekko.scheduler.implementation", VirtualScheduler.class.getName());
    forced.put("pekko.fail-mixed-versions", "off"); // skips Pekko's version check, to save time
    forced.put("pekko.jvm-shutdown-hooks", "off");
    forced.put("pekko.jvm-exit-on-fatal-error", "off");
    forced.put("pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off");
    forced.put("pekko.coordinated-shutdown.exit-jvm", "off");
    forced.put("pekko.remote.artery.advanced.compression.actor-refs.max", "off");
    String storage = SimulatedStorageProvider.class.getName();
    forced.put("pekko-raft.persistence.journal.storage-provider", storage);
    forced.put("pekko-raft.persistence.snapshot-store.storage-provider", storage);
    forced.put("pekko-raft.snapshot-storage-provider", storage);
    forced.put("pekko-raft.node.storage-provider", storage);
    for (String path : EXTENSIONS) {
      forced.put(path, config.getStringList(path).stream().sorted(EXTENSION_ORDER).toList());
    }
    return ConfigFactory.parseMap(forced).withFallback(config).resolve();
  }
}
