package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.backup.BackupDriver;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the backup and recovery tools on simulated disks, by copying the disks to a real directory.
 */
record OfflineTools(ApplicationCluster cluster, Path work) {
  private static final PrintStream NOWHERE = new PrintStream(OutputStream.nullOutputStream());

  /** Starts a backup set on node {@code driver}, which finds the groups through {@code contact}. */
  CompletableFuture<BackupDriver.Written> beginSet(
      String driver, String contact, Path directory, Tolerance tolerance, BackupProgress progress) {
    String address = cluster.system(contact).address().toString();
    var order = new BackupDriver.Order(directory, true, tolerance, Integer.MAX_VALUE);
    return cluster
        .on(driver, system -> BackupDriver.write(system, address, order, progress))
        .toCompletableFuture();
  }

  BackupSet set(String driver, Path directory) {
    return cluster
        .await(
            "a set",
            LIMIT,
            beginSet(driver, driver, directory, Tolerance.NONE, new BackupProgress()))
        .set();
  }

  private Instant time() {
    return Instant.parse("2026-01-01T00:00:00Z").plus(cluster.now());
  }

  /** Returns a copy of the data directory of a stopped process. */
  Path export(String id) throws IOException {
    Path copy = Files.createTempDirectory(work, id).resolve("disk");
    Disk disk = cluster.machine(id).disk();
    disk.settle();
    disk.copy().writeTo(copy);
    return copy.resolve("data");
  }

  void install(String id, Path data) throws IOException {
    Path disk = Files.createTempDirectory(work, id);
    Files.move(data, disk.resolve("data"));
    cluster.machine(id).disk().putBack(Disk.Copy.readFrom(disk));
  }

  /** Restores the groups to an empty disk of a stopped process. */
  void restore(String id, Path backups, String... groups) throws IOException {
    restore(id, backups, Files.createTempDirectory(work, id).resolve("data"), groups);
  }

  /** Restores the given groups on the disk of a stopped process, and keeps its other groups. */
  void restoreBeside(String id, Path backups, String... groups) throws IOException {
    restore(id, backups, export(id), groups);
  }

  private void restore(String id, Path backups, Path data, String... groups) throws IOException {
    BackedUpGroups.of(List.of(backups), new TreeSet<>(List.of(groups)), why -> {})
        .restore(
            NodeId.of(id),
            "",
            data,
            true,
            new Random(id.hashCode() + cluster.now().toNanos())::nextLong,
            time());
    install(id, data);
  }

  /** Recovers all groups of a stopped process. */
  void recoverAll(String id) throws IOException {
    Path data = export(id);
    try (LostMajority lost = LostMajority.of(List.of(data), NOWHERE)) {
      lost.recoverInPlace(new Random(id.hashCode())::nextLong, time());
    }
    install(id, data);
  }

  /**
   * Recovers a group from the stopped processes in {@code survivors}, which has one letter for
   * each. The first of them gets the recovered group. Returns the description of the recovery plan.
   */
  List<String> recover(String survivors, String group, boolean empties) throws IOException {
    List<Path> directories = new ArrayList<>();
    for (String id : each(survivors)) {
      directories.add(export(id));
    }
    List<String> plan;
    try (LostMajority lost = LostMajority.of(directories, Set.of(group), empties, NOWHERE)) {
      plan = lost.describe();
      lost.recoverInPlace(new Random(1)::nextLong, time());
    }
    install(survivors.substring(0, 1), directories.get(0));
    return plan;
  }
}
