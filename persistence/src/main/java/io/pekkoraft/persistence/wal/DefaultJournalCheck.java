package io.pekkoraft.persistence.wal;

import com.typesafe.config.Config;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;

/**
 * Refuses the write-ahead log as the default journal of Pekko Persistence where actors can move.
 * The log is a local file, so a persistent actor that moves to another process would start there
 * without its events.
 */
public final class DefaultJournalCheck {
  private static final String DEFAULT_JOURNAL = "pekko.persistence.journal.plugin";
  private static final String DEVELOPMENT = "pekko-raft.node.development";

  private DefaultJournalCheck() {}

  /**
   * @throws ConfigurationException if the log is the default journal of a Pekko Cluster
   */
  public static void require(ActorSystem system) {
    if (system.settings().HasCluster()) {
      requireForMovingActors(system.settings().config());
    }
  }

  /**
   * @throws ConfigurationException if the log is the default journal, unless this is the only node
   *     of a development setup
   */
  public static void requireForMovingActors(Config config) {
    String plugin = config.hasPath(DEFAULT_JOURNAL) ? config.getString(DEFAULT_JOURNAL) : "";
    boolean isAlone = config.hasPath(DEVELOPMENT) && config.getBoolean(DEVELOPMENT);
    if (!isAlone && isWriteAheadLog(config, plugin)) {
      throw new ConfigurationException(
          ("%s is \"%s\", which stores events on this machine only, so a sharded entity or"
               + " singleton that moves to another node would start there without its confirmed"
               + " events. Remove that setting, or choose a shared journal as the default. Actors"
               + " that never move keep their events if they name \"%s\" as their journalPluginId."
               + " Raft groups do not need the setting. See docs/storage.md.")
              .formatted(DEFAULT_JOURNAL, plugin, plugin));
    }
  }

  private static boolean isWriteAheadLog(Config config, String plugin) {
    String key = plugin + ".class";
    return !plugin.isBlank()
        && config.hasPath(key)
        && config.getString(key).equals(WalJournal.class.getName());
  }
}
