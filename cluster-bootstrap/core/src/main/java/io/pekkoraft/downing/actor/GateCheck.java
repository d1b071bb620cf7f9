package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Rejects a configuration that overrides essential settings of {@code pekko-raft-cluster.conf}, and
 * logs the settings that the included file changes.
 */
final class GateCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  static final String MAILBOX = "pekko-raft.downing.mailbox";
  static final String LEASE = "pekko-raft.downing.lease";
  private static final String SINGLETONS = "singletonManager";
  private static final String GUARDIAN = "pekko.cluster.sharding.guardian-name";
  private static final String REMEMBER = "pekko.cluster.sharding.remember-entities";
  private static final String STORE = REMEMBER + "-store";
  private static final String STORE_MODE = "pekko.cluster.sharding.state-store-mode";

  static final String NAME_THE_STORE =
      ("%s changes the store of remembered entities, and those in the former store would not start"
           + " again. Below the include, write %s = ddata if they are in Pekko's default store. Set"
           + " it to eventsourced if there are none yet, or if they were remembered with this"
           + " include")
          .formatted(SettingOrigins.INCLUDE, STORE);

  private GateCheck() {}

  static void require(ActorSystem<?> system) {
    Config config = system.settings().config();
    String guardian = guardian(config);
    requireGate(system, List.of(guardian), 4);
    requireGate(system, List.of(SINGLETONS + "*"), 2);
    // Check the application's deployment entries too. At each level of an actor's path, Pekko
    // follows only the most specific match and does not backtrack. So an application's entry can
    // hide the entry that sets the gated mailbox, even for actors whose full path the application's
    // entry does not match.
    for (String key : config.getObject("pekko.actor.deployment").keySet()) {
      List<String> path = List.of(key.replaceFirst("^/", "").split("/", -1));
      if (path.get(0).equals(guardian)) {
        requireGate(system, path, 4);
      } else if (path.get(0).startsWith(SINGLETONS)) {
        requireGate(system, path, 2);
      }
    }
    String stops = "a node without a lease could not stop its work";
    requireValue(config, "singleton.use-lease", LEASE, stops);
    for (String sharding : List.of("sharding.", "sharded-daemon-process.sharding.")) {
      requireValue(config, sharding + "use-lease", LEASE, stops);
      requireValue(
          config,
          sharding + "coordinator-singleton.use-lease",
          "",
          "a lost lease would shut the node's shard regions down for good");
      requireValue(
          config,
          sharding + "coordinator-state.write-majority-plus",
          "all",
          "an entity could run twice when only a minority of the nodes remains");
    }
    requireValue(
        config,
        "failure-detector.implementation-class",
        ExpulsionDetector.class.getName(),
        "Pekko would be slow to remove an expelled node");
    if (config.hasPath(REMEMBER) && config.getBoolean(REMEMBER) && leavesStoreToInclude(config)) {
      throw new ConfigurationException(NAME_THE_STORE + ".");
    }
  }

  /**
   * Returns true if only the include selects the store of remembered entities. A node cannot tell
   * which store has them, so the application must say it. In the mode {@code persistence}, Pekko
   * ignores that setting.
   */
  static boolean leavesStoreToInclude(Config config) {
    return SettingOrigins.isIncluded(config, STORE)
        && !(config.hasPath(STORE_MODE) && config.getString(STORE_MODE).equals("persistence"));
  }

  /**
   * Logs the effects of {@code pekko-raft-cluster.conf}, because that file overrides earlier
   * settings and the defaults of other libraries.
   */
  static void announceInclude(ActorSystem<?> system) {
    Config config = system.settings().config();
    for (String key : hiddenDeployments(system)) {
      LOG.warn(
          "The deployment \"{}\" does not apply to entities and singletons, because Pekko prefers"
              + " the entries of {}. Set their dispatcher in those entries, and their mailbox in"
              + " the code.",
          key,
          SettingOrigins.INCLUDE);
    }
    List<String> unused = unusedResolverSettings(config);
    if (!unused.isEmpty()) {
      LOG.warn(
          "These settings have no effect, because the log decides in place of the Split Brain"
              + " Resolver: {}. Remove them. The timeouts are now set by"
              + " pekko-raft.downing.stop-after and heal-within.",
          String.join(", ", unused));
    }
    LOG.info(
        "{} decides these settings: {}",
        SettingOrigins.INCLUDE,
        String.join(", ", SettingOrigins.included(config)));
  }

  static List<String> unusedResolverSettings(Config config) {
    String provider = config.getString("pekko.cluster.downing-provider-class");
    if (!provider.equals(RaftDowningProvider.class.getName())) {
      return List.of();
    }
    return Stream.of("split-brain-resolver", "down-removal-margin")
        .flatMap(key -> config.withOnlyPath("pekko.cluster." + key).entrySet().stream())
        .map(Map.Entry::getKey)
        .filter(key -> !SettingOrigins.isDefault(config, key))
        .sorted()
        .toList();
  }

  /**
   * Returns the deployment keys ending in {@code **} whose mailbox or dispatcher is overridden by
   * an entry that sets the {@link GatedMailbox}.
   */
  static List<String> hiddenDeployments(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    Config config = system.settings().config();
    ConfigObject entries = config.getObject("pekko.actor.deployment");
    List<String> hidden = new ArrayList<>();
    for (String key : new TreeSet<>(entries.keySet())) {
      List<String> path = List.of(key.replaceFirst("^/", "").split("/", -1));
      if (!key.endsWith("**") || !(entries.get(key) instanceof ConfigObject entry)) {
        continue;
      }
      List<String> prefix = path.size() == 1 ? List.of(guardian(config)) : path;
      Option<Deploy> used = classic.provider().deployer().lookup(pathOf(classic, prefix, 4));
      if (used.isDefined()
          && used.get().mailbox().equals(MAILBOX)
          && (differs(entry, "dispatcher", used.get().dispatcher())
              || differs(entry, "mailbox", MAILBOX))) {
        hidden.add(key);
      }
    }
    return hidden;
  }

  private static boolean differs(ConfigObject entry, String key, String used) {
    return entry.containsKey(key) && !entry.toConfig().getString(key).equals(used);
  }

  static String guardian(Config config) {
    return config.hasPath(GUARDIAN) ? config.getString(GUARDIAN) : "sharding";
  }

  /** Returns the prefix as an actor path, padded with wildcards to the given depth. */
  private static ActorPath pathOf(ExtendedActorSystem system, List<String> prefix, int depth) {
    List<String> names =
        Stream.concat(prefix.stream(), Stream.generate(() -> "*")).limit(depth).toList();
    return system.systemGuardian().path().descendant(names);
  }

  private static void requireValue(Config config, String setting, String value, String otherwise) {
    String key = "pekko.cluster." + setting;
    if (config.hasPath(key) && !config.getString(key).equals(value)) {
      throw new ConfigurationException(
          "%s must be \"%s\", as pekko-raft-cluster.conf sets it, but is \"%s\". With that value, %s."
              .formatted(key, value, config.getString(key), otherwise));
    }
  }

  private static boolean hasGate(ExtendedActorSystem system, ActorPath path) {
    Option<Deploy> deploy = system.provider().deployer().lookup(path);
    return deploy.isDefined() && deploy.get().mailbox().equals(MAILBOX);
  }

  private static void requireGate(ActorSystem<?> system, List<String> prefix, int depth) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    ActorPath path = pathOf(classic, prefix, depth);
    if (!hasGate(classic, path)) {
      throw new ConfigurationException(
          "Some entities or singletons would run without the node's lease. Include pekko-raft-cluster.conf, remove deployments that begin with \"/*\", and set pekko.actor.deployment.\"/%s\".mailbox = \"%s\""
              .formatted(path.toStringWithoutAddress().replaceFirst("^/system/", ""), MAILBOX));
    }
  }
}
