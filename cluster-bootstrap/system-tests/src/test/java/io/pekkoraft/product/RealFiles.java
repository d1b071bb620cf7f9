package io.pekkoraft.product;

import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.journal.entities.DataFileSearch;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A run's temporary directory on the real file system. Backups and the offline tools do not work on
 * simulated disks.
 */
final class RealFiles implements AutoCloseable {
  private final Path root = Files.createTempDirectory("product-swarm");
  private final boolean keepsMarks;
  private int names;

  /** The directory for scheduled backups. */
  final Path schedule = Files.createDirectory(root.resolve("schedule"));

  RealFiles(Mix mix) throws IOException {
    keepsMarks = keepsMarks(mix);
  }

  /**
   * Returns whether a restored or recovered data directory keeps its {@link RestoreMark}, which
   * makes the node check with the other nodes before it starts. In most runs the mark is deleted,
   * and the node starts at once, as if the others had not answered. Members of different epochs can
   * then meet.
   */
  private static boolean keepsMarks(Mix mix) {
    return mix.stream("restore check").nextInt(4) == 0;
  }

  /** A path at which nothing exists yet. */
  Path newPath() {
    return root.resolve("file-" + names++);
  }

  /** Copies the disk of a stopped process, and returns the copy of its data directory. */
  Path export(Node node) throws IOException {
    Path copy = newPath();
    node.machine.disk().settle();
    node.machine.disk().copy().writeTo(copy);
    return copy.resolve("data");
  }

  /** Returns the durable files of a node that contain a text. The node may be running. */
  List<String> containing(Node node, String text) {
    Path copy = newPath();
    try {
      node.machine.disk().copy().writeTo(copy);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return DataFileSearch.find(copy, text);
  }

  /** A path for a data directory that a tool is to write. */
  Path newDataDirectory() throws IOException {
    return Files.createDirectory(newPath()).resolve("data");
  }

  /** Replaces the disk of a stopped process with one that has this data directory. */
  void install(Path dataDirectory, Node node) throws IOException {
    if (!keepsMarks) {
      Files.deleteIfExists(dataDirectory.resolve(RestoreMark.NAME));
    }
    // Move the data directory to a new parent, because a tool may have kept the previous directory
    // beside it.
    Path disk = Objects.requireNonNull(Files.move(dataDirectory, newDataDirectory()).getParent());
    node.machine.disk().putBack(Disk.Copy.readFrom(disk));
  }

  /** Returns the scheduled backup files, both those in finished sets and standalone ones. */
  List<Path> scheduledBackups() throws IOException {
    List<Path> files = new ArrayList<>();
    for (BackupSet set : BackupSets.in(schedule).finished()) {
      set.groups().keySet().forEach(group -> files.add(BackupSet.file(set.directory(), group)));
    }
    try (Stream<Path> all = Files.list(schedule)) {
      all.filter(file -> file.toString().endsWith(".backup")).sorted().forEach(files::add);
    }
    return files;
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
