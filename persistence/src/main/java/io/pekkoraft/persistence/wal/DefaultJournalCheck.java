package io.pekkoraft.persistence.wal;

import com.typesafe.config.Config;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if a distributed application uses the write-ahead log as the default journal of Pekko
 * Persistence. The log is a local file, so a persistent actor that moves to another process loses
 * its events.
 */
final class DefaultJournalCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DefaultJournalCheck.class);
  private static final String DEFAULT_JOURNAL = "pekko.persistence.journal.plugin";

  private DefaultJournalCheck() {}

  /**
   * @param isDistributed whether the actor system has remoting, with or without Pekko Cluster
   */
  static void warn(Config config, boolean isDistributed) {
    String plugin = config.getString(DEFAULT_JOURNAL);
    if (isDistributed && isWriteAheadLog(config, plugin)) {
      LOG.warn(
          "{} is \"{}\", which stores events on this machine only: they are not replicated. A"
              + " sharded entity or singleton that moves to another node starts there without its"
              + " confirmed events. Choose a shared journal as the default, and let actors that"
              + " never move name this one as their journalPluginId. Raft groups do not need this"
              + " setting. See docs/storage.md.",
          DEFAULT_JOURNAL,
          plugin);
    }
  }

  private static boolean isWriteAheadLog(Config config, String plugin) {
    String key = plugin + ".class";
    return !plugin.isBlank()
        && config.hasPath(key)
        && config.getString(key).equals(WalJournal.class.getName());
  }
}
