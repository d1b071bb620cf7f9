package io.pekkoraft.simulated;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/** The backup of a simulated group. Restoring it starts a new epoch, which replaces the old one. */
public final class Backup {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ApplicationCluster cluster;
  private final Path directory;
  private final Path file;

  /** Takes a backup from the member in the given process, and writes it to a real directory. */
  public Backup(ApplicationCluster cluster, String process, RaftGroup member, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.file = directory.resolve("group.backup");
    CompletionStage<Long> written = cluster.on(process, system -> member.backup(file, LIMIT));
    cluster.await("a backup", LIMIT, written);
  }

  /**
   * Gives a stopped process a disk with the restored group. The process will start that group at
   * once, without first asking the other nodes whether they still run the old group.
   */
  public void restoreAt(String process) {
    restoreAt(process, process);
  }

  /** Restores the group for a node whose id differs from the name of its machine. */
  void restoreAt(String process, String id) {
    restoreAt(process, id, "");
  }

  /** Restores the group under a different cluster name. */
  void restoreAt(String process, String id, String name) {
    restore(process, id, name, false);
  }

  /**
   * Restores the group as the command-line tool does. The node will then first ask the other nodes
   * whether they still run the old group.
   */
  void restoreWithCheckAt(String process, String id) {
    restore(process, id, "", true);
  }

  private void restore(String process, String id, String name, boolean checks) {
    try {
      Path disk = Files.createTempDirectory(directory, "restored");
      Instant time = Instant.parse("2026-01-01T00:00:00Z").plus(cluster.now());
      BackedUpGroups.of(List.of(file), unusable -> {})
          .restore(NodeId.of(id), name, disk.resolve("data"), false, new Random(1)::nextLong, time);
      if (!checks) {
        Files.delete(disk.resolve("data").resolve(RestoreMark.NAME));
      }
      cluster.machine(process).disk().putBack(Disk.Copy.readFrom(disk));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
