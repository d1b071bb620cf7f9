package io.pekkoraft.journal.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.Development;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.journal.client.JournalClientSettings;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.journal.store.SharedCache;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings below {@code pekko-raft.journal}. {@code reference.conf} explains each.
 *
 * @param client the settings of each partition's client
 * @param storageProvider the class that opens the data directory
 * @param placement null if every member stores every partition
 * @param allowedVersion the newest version of the state machine that this process may activate when
 *     it leads
 */
public record JournalConfiguration(
    Partitioning partitioning,
    JournalClientSettings client,
    RocksStore.Settings store,
    Duration commitEvery,
    String storageProvider,
    @Nullable PlacementSettings placement,
    int allowedVersion) {
  public static final String ENABLED = "pekko-raft.journal.enabled";

  private static final String ROOT = "pekko-raft.journal.";
  private static final long MIB = 1 << 20;

  /**
   * @param loader the class loader, which must provide RocksDB if this process stores the journal
   * @throws OperatorException naming the key that is wrong, or the library that is missing or too
   *     old
   */
  public static JournalConfiguration of(Config all, NodeConfiguration node, ClassLoader loader) {
    try {
      JournalConfiguration journal = read(all, node);
      ListedMember self = node.self();
      JournalLibraries.check(self != null && !self.witness() && journal.usesRocksDb(), loader);
      return journal;
    } catch (ConfigException | IllegalArgumentException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  /**
   * @param query the section of a read journal
   * @throws ConfigException if that section asks for another type of offsets
   */
  public static void requireSequenceOffsets(Config query) {
    if (!query.getString("offsets").equals("sequence")) {
      throw new ConfigException.BadValue(
          query.getValue("offsets").origin(),
          ROOT + "query.offsets",
          "queries give out only sequence offsets, because R2DBC projections can drop events with"
              + " timestamps. Remove this setting. Queries still continue from stored timestamp"
              + " offsets. The offset store of R2DBC prefers those, so delete an R2DBC projection's"
              + " rows in projection_timestamp_offset_store once it has stored a new offset. See"
              + " docs/journal-queries.md#offsets.");
    }
  }

  /**
   * Returns whether the store is a RocksDB database. RocksDB needs real files, so on a simulated
   * disk an in-memory store is used instead.
   */
  public boolean usesRocksDb() {
    return storageProvider.equals(DirectoryStorageProvider.class.getName());
  }

  private static JournalConfiguration read(Config all, NodeConfiguration node) {
    String group = NameRules.check(ROOT + "group", all.getString(ROOT + "group"));
    int partitions = all.getInt(Partitioning.SETTING);
    Partitioning partitioning = new Partitioning(group, partitions);
    NameRules.check(
        ROOT + "group with the suffix of a partition", partitioning.group(partitions - 1));
    if (group.equalsIgnoreCase(node.coordinationGroup())
        || group.equalsIgnoreCase(Partitioning.ofGroup(node.coordinationGroup()).journal())) {
      throw new IllegalArgumentException(
          ROOT + "group and pekko-raft.coordination.group must be different names");
    }
    requireSequenceOffsets(all.getConfig(ROOT + "query"));
    int inFlight = all.getInt(ROOT + "commands-in-flight");
    if (inFlight < 1) {
      throw new IllegalArgumentException(ROOT + "commands-in-flight must be at least 1");
    }
    return new JournalConfiguration(
        partitioning,
        new JournalClientSettings(
            all.getDuration("pekko-raft.request-timeout"),
            node.protocol().maxCommandBytes(),
            GroupPolicy.PARTITION.maxCommandBytes(
                node.protocol().maxCommandBytes(), node.protocol().maxUncommittedBytes()),
            bytes(all, "max-waiting-bytes", partitions) / partitions,
            inFlight,
            all.getBoolean(ROOT + "fence-by-recovery")),
        new RocksStore.Settings(
            new SharedCache(bytes(all, "store.cache", 1)),
            bytes(all, "store.write-buffers", partitions),
            duration(all, "store.rewrite-after"),
            partitions),
        duration(all, "store.commit-every"),
        all.getString("pekko-raft.node.storage-provider"),
        Development.isOn(all) ? null : PlacementSettings.of(all, node, group),
        allowedVersion(all));
  }

  /**
   * Returns the newest allowed version of the state machine. The name {@code journal-3} in {@code
   * pekko-raft.without-features} holds back version 3, which 0.6.0 does not know. This choice has
   * no setting of its own, because 0.6.0 would refuse an unknown key.
   */
  private static int allowedVersion(Config all) {
    boolean isHeldBack = all.getStringList("pekko-raft.without-features").contains("journal-3");
    return isHeldBack ? 2 : JournalMachine.NEWEST_VERSION;
  }

  private static long bytes(Config all, String key, int shares) {
    long bytes = all.getBytes(ROOT + key);
    if (bytes < shares * MIB) {
      throw new IllegalArgumentException(
          ROOT
              + key
              + " must be at least 1 MiB"
              + (shares == 1 ? "" : " for each of the " + shares + " partitions"));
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
}
