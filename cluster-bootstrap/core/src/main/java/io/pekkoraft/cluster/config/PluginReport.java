package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.OperatorException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the active persistence plugins and downing provider, and compares them with those that our
 * included configuration files select.
 *
 * <p>Another store is refused, unless the application restates {@code pekko-raft.journal.enabled}
 * to say that it uses two journals. Another downing provider only causes a warning, because the
 * rolling switch needs it. So does another read journal, which is harmless unless it is used.
 */
public final class PluginReport {
  private static final Logger LOG = LoggerFactory.getLogger(PluginReport.class);
  private static final String JOURNAL_INCLUDE = "pekko-raft-journal.conf";
  private static final String CLUSTER_INCLUDE = "pekko-raft-cluster.conf";
  private static final String DOWNING = "pekko.cluster.downing-provider-class";
  private static final String OUR_DOWNING = "io.pekkoraft.downing.actor.RaftDowningProvider";
  private static final String OUR_QUERY = "pekko-raft.journal.query";
  private static final String ENABLED = "pekko-raft.journal.enabled";
  private static final String CLASS = ".class";
  private static final String UNSET = "none";

  /** With these plugin ids nothing is stored, so no data ends up in the wrong place. */
  private static final List<String> NO_STORE =
      List.of(UNSET, "pekko.persistence.no-snapshot-store");

  /** Pekko itself defines read journals in these sections, so they do not cause a warning. */
  private static final List<String> BUILT_IN =
      List.of("pekko.persistence.query.", "pekko.persistence.testkit.");

  private enum Store {
    EVENTS("pekko.persistence.journal.plugin", "pekko-raft.journal.events", "events"),
    SNAPSHOTS(
        "pekko.persistence.snapshot-store.plugin", "pekko-raft.journal.snapshots", "snapshots"),
    STATES("pekko.persistence.state.plugin", "pekko-raft.journal.state", "durable states");

    final String setting;
    final String ours;
    final String content;

    Store(String setting, String ours, String content) {
      this.setting = setting;
      this.ours = ours;
      this.content = content;
    }

    boolean isReplicated(Config config) {
      return hasSameClass(config, value(config, setting), ours);
    }
  }

  private PluginReport() {}

  /**
   * @throws OperatorException if a setting overrides a store that the journal's include selects
   */
  public static void check(Config config, ClassLoader loader) {
    LOG.info(
        "In force: journal {}, snapshot store {}, durable-state store {}, downing provider {}",
        value(config, Store.EVENTS.setting),
        value(config, Store.SNAPSHOTS.setting),
        value(config, Store.STATES.setting),
        value(config, DOWNING));
    if (isFrom(JOURNAL_INCLUDE, config, ENABLED)) {
      refuseOtherStores(config);
      warnOfOtherReadJournals(config, loader);
    }
    if (isFrom(CLUSTER_INCLUDE, config, "pekko-raft.downing.mode")
        && !value(config, DOWNING).equals(OUR_DOWNING)) {
      LOG.warn(
          "{} overrides {}, so failovers stay slow, and a split network can stop both sides. Remove"
              + " that setting, unless this is a step of the rolling switch in docs/cluster.md.",
          described(config, DOWNING),
          CLUSTER_INCLUDE);
    }
  }

  private static void refuseOtherStores(Config config) {
    List<String> overrides =
        Stream.of(Store.values())
            .filter(store -> !store.isReplicated(config))
            .filter(store -> !NO_STORE.contains(value(config, store.setting)))
            .map(store ->
                "%s overrides %s, so %s would not go to the replicated journal."
                    .formatted(described(config, store.setting), JOURNAL_INCLUDE, store.content))
            .toList();
    if (!overrides.isEmpty()) {
      throw OperatorException.configuration(
          String.join(" ", overrides)
              + " Remove each such setting, after importing any data that its plugin holds. To keep"
              + " using that plugin, write "
              + ENABLED
              + " = on below the include. See docs/move.md.");
    }
  }

  private static void warnOfOtherReadJournals(Config config, ClassLoader loader) {
    if (Store.EVENTS.isReplicated(config)) {
      for (String id : otherReadJournals(config, loader)) {
        LOG.warn(
            "The read journal {} does not see the events of the replicated journal, so a projection"
                + " that uses it stands still. Remove its library, or end application.conf with: {}"
                + " = {}. See docs/move.md.",
            id,
            id,
            "${" + OUR_QUERY + "}");
      }
    }
  }

  private static List<String> otherReadJournals(Config config, ClassLoader loader) {
    return config.entrySet().stream()
        .filter(entry -> entry.getKey().endsWith(CLASS))
        .filter(entry -> BUILT_IN.stream().noneMatch(entry.getKey()::startsWith))
        .filter(entry -> isReadJournal(String.valueOf(entry.getValue().unwrapped()), loader))
        .map(Map.Entry::getKey)
        .map(key -> key.substring(0, key.length() - CLASS.length()))
        .filter(id -> !hasSameClass(config, id, OUR_QUERY))
        .sorted()
        .toList();
  }

  private static boolean isReadJournal(String className, ClassLoader loader) {
    try {
      return ReadJournalProvider.class.isAssignableFrom(Class.forName(className, false, loader));
    } catch (ClassNotFoundException | LinkageError unusable) {
      return false;
    }
  }

  /**
   * Compares plugins by class and not by id, because an application may have copied the
   * configuration of one of our plugins to another plugin id.
   */
  private static boolean hasSameClass(Config config, String plugin, String ours) {
    return value(config, plugin + CLASS).equals(value(config, ours + CLASS));
  }

  private static boolean isFrom(String include, Config config, String key) {
    return config.hasPath(key) && include.equals(config.getValue(key).origin().resource());
  }

  private static String described(Config config, String key) {
    String place = config.hasPath(key) ? config.getValue(key).origin().description() : "null";
    return "%s = %s (%s)".formatted(key, value(config, key), place);
  }

  private static String value(Config config, String key) {
    return config.hasPath(key) && !config.getString(key).isBlank() ? config.getString(key) : UNSET;
  }
}
