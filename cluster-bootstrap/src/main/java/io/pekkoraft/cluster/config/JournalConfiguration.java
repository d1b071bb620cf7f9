package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.journal.client.JournalClientSettings;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings below {@code pekko-raft.journal}. {@code reference.conf} explains each.
 *
 * @param group the name of the journal's group
 * @param storageProvider the class that opens the data directory
 */
public record JournalConfiguration(
    String group,
    JournalClientSettings client,
    RocksStore.Settings store,
    Duration commitEvery,
    String storageProvider) {
  public static final String ENABLED = "pekko-raft.journal.enabled";

  private static final String ROOT = "pekko-raft.journal.";
  private static final String ROCKSDB = "org.rocksdb.RocksDB";
  private static final long MIB = 1 << 20;

  /**
   * Returns null unless the journal is enabled.
   *
   * @param loader has to find RocksDB if this process stores the journal
   * @throws OperatorException naming the key that is wrong, or the dependency that is missing
   */
  public static @Nullable JournalConfiguration of(
      Config all, NodeConfiguration node, ClassLoader loader) {
    try {
      if (!all.getBoolean(ENABLED)) {
        return null;
      }
      JournalConfiguration journal = read(all, node);
      ListedMember self = node.self();
      if (self != null && !self.witness() && journal.usesRocksDb()) {
        requireRocksDb(loader);
      }
      return journal;
    } catch (ConfigException | IllegalArgumentException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  /** RocksDB needs real files. On a simulated disk, a store in the heap takes its place. */
  public boolean usesRocksDb() {
    return storageProvider.equals(DirectoryStorageProvider.class.getName());
  }

  private static JournalConfiguration read(Config all, NodeConfiguration node) {
    String group = NameRules.check(ROOT + "group", all.getString(ROOT + "group"));
    if (group.equalsIgnoreCase(node.coordinationGroup())) {
      throw new IllegalArgumentException(
          ROOT + "group and pekko-raft.coordination.group must be different names");
    }
    int inFlight = all.getInt(ROOT + "commands-in-flight");
    if (inFlight < 1) {
      throw new IllegalArgumentException(ROOT + "commands-in-flight must be at least 1");
    }
    return new JournalConfiguration(
        group,
        new JournalClientSettings(
            all.getDuration("pekko-raft.request-timeout"),
            node.protocol().maxCommandBytes(),
            bytes(all, "max-waiting-bytes"),
            inFlight,
            all.getBoolean(ROOT + "fence-by-recovery")),
        new RocksStore.Settings(
            bytes(all, "store.cache"),
            bytes(all, "store.write-buffers"),
            duration(all, "store.rewrite-after")),
        duration(all, "store.commit-every"),
        all.getString("pekko-raft.node.storage-provider"));
  }

  private static long bytes(Config all, String key) {
    long bytes = all.getBytes(ROOT + key);
    if (bytes < MIB) {
      throw new IllegalArgumentException(ROOT + key + " must be at least 1 MiB");
    }
    return bytes;
  }

  private static Duration duration(Config all, String key) {
    Duration duration = all.getDuration(ROOT + key);
    if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(ROOT + key + " must be at least 1 s");
    }
    return duration;
  }

  private static void requireRocksDb(ClassLoader loader) {
    try {
      Class.forName(ROCKSDB, false, loader);
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      throw OperatorException.configuration(
          "a member of the replicated journal needs org.rocksdb:rocksdbjni, which is not on the"
              + " class path. Add the dependency io.pekkoraft:pekko-raft-journal:"
              + ProductVersion.get()
              + " with <type>pom</type>, which brings it.");
    }
  }
}
