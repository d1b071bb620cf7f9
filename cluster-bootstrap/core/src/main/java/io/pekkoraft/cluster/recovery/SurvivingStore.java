package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.machine.StatePosition;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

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

  private static final String COMMIT = "commit-";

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

  /**
   * Returns the log position of the last commit of the journal's store, whose layout is in
   * docs/internals/format.md. The result is empty if there is none, or if it is damaged. Blocks.
   */
  static Optional<StatePosition> position(Path data, Part part) {
    try (Stream<Path> files = Files.list(path(data, part.group().group(), part.incarnation()))) {
      Optional<Path> last =
          files
              .filter(file -> commitNumber(file) > 0)
              .max(Comparator.comparingLong(SurvivingStore::commitNumber));
      return last.isEmpty()
          ? Optional.empty()
          : position(Files.readAllBytes(last.get().resolve("place")));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static long commitNumber(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches(COMMIT + "\\d{1,18}") ? Long.parseLong(name.substring(COMMIT.length())) : 0;
  }

  /** The file has a list of files and the position, each after its length, and then a checksum. */
  private static Optional<StatePosition> position(byte[] file) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(file);
    int end = file.length - Integer.BYTES;
    CRC32C checksum = new CRC32C();
    checksum.update(file, 0, Math.max(0, end));
    if (end <= 0 || in.getInt(end) != (int) checksum.getValue()) {
      return Optional.empty();
    }
    int start = 2 * Integer.BYTES + in.getInt(0);
    return start < end
        ? Optional.of(StatePosition.read(Arrays.copyOfRange(file, start, end)))
        : Optional.empty();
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
