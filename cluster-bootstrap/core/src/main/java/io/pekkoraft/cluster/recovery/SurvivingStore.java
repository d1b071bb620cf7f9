package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds and copies a member's store, such as the replicated journal's database, in a survivor's
 * data directory. The store takes the place of a snapshot file, so a group whose log has been
 * compacted cannot be recovered without the store.
 */
final class SurvivingStore {
  /**
   * The suffix of RocksDB's table files. They never change, so two directories can share them
   * through hard links.
   */
  private static final String TABLE = ".sst";

  /** The name of a directory's lock file. */
  static final String LOCK = "lock";

  private SurvivingStore() {}

  /**
   * Copies the member's store, if it is in the data directory. The original is not changed. Blocks.
   *
   * @param data the data directory that the part was read from
   */
  static void copy(Path data, Part part, GroupDirectory into) throws IOException {
    Path store = path(data, part.group().group(), part.incarnation());
    if (Files.isDirectory(store)) {
      copyTree(store, into.store());
    }
  }

  /** Whether the member with this incarnation has a store in the data directory. Blocks. */
  static boolean exists(Path data, String group, long incarnation) {
    return Files.isDirectory(path(data, group, incarnation));
  }

  private static Path path(Path data, String group, long incarnation) {
    Path setAside = data.resolve(DataDirectory.setAsideName(group, incarnation));
    Path member =
        Files.isDirectory(setAside) ? setAside : data.resolve(DataDirectory.GROUP + group);
    return member.resolve(GroupDirectory.STORE);
  }

  /** Links the files that never change, and copies the others. */
  static void copyTree(Path from, Path to) throws IOException {
    boolean areSnapshots = from.endsWith(GroupDirectory.SNAPSHOTS);
    DirectoryStorage.createDirectory(to);
    List<Path> children;
    try (Stream<Path> listed = Files.list(from)) {
      children = listed.toList();
    }
    for (Path child : children) {
      String name = String.valueOf(child.getFileName());
      if (Files.isDirectory(child)) {
        copyTree(child, to.resolve(name));
      } else if (name.endsWith(TABLE) || (areSnapshots && !name.equals(LOCK))) {
        LostGroup.keep(from, to, name);
      } else {
        copyFile(child, to.resolve(name));
      }
    }
    DirectoryStorage.sync(to);
  }

  static void copyFile(Path from, Path to) throws IOException {
    Files.copy(from, to);
    try (FileChannel copy = FileChannel.open(to, StandardOpenOption.WRITE)) {
      copy.force(true);
    }
  }
}
