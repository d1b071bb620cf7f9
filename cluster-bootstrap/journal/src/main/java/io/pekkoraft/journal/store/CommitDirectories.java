package io.pekkoraft.journal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commits of a {@link RocksStore} on disk. Each is a directory {@code commit-N} that never
 * changes, and only the one with the highest number counts. A commit is built under another name
 * and renamed when all its files are durable. See docs/internals/format.md. Not thread-safe.
 */
final class CommitDirectories {
  private static final String PREFIX = "commit-";
  private static final Pattern COMMIT = Pattern.compile(PREFIX + "\\d{1,18}");
  private static final String PENDING = "pending";
  private static final String RECORD = "place";

  /**
   * Makes a file, or the entries of a directory, durable. Tests observe these calls to simulate a
   * power loss.
   */
  interface Flush {
    Flush REAL = DirectoryStorage::sync;

    void flush(Path path) throws IOException;
  }

  private final Path root;
  private final Flush disk;
  private final ReadWatch reads;

  CommitDirectories(Path root, Flush disk, ReadWatch reads) {
    this.root = root;
    this.disk = disk;
    this.reads = reads;
  }

  /**
   * Adds a commit, which is durable when this returns, and removes the earlier ones.
   *
   * @param checkpoint creates the given directory with a database whose table files are durable
   */
  void add(byte[] place, Consumer<Path> checkpoint) throws IOException {
    removePending();
    checkpoint.accept(root.resolve(PENDING));
    publish(place);
  }

  /** Adds a commit of an empty store, without a log position. */
  void addEmpty() throws IOException {
    removePending();
    Files.createDirectory(root.resolve(PENDING));
    publish(null);
  }

  private void publish(byte @Nullable [] place) throws IOException {
    Path pending = root.resolve(PENDING);
    try {
      StringJoiner contents = new StringJoiner("\n");
      for (Path file : list(pending)) {
        contents.add(describe(file));
        if (!isTable(file)) {
          disk.flush(file);
        }
      }
      List<byte[]> fields = new ArrayList<>();
      fields.add(contents.toString().getBytes(UTF_8));
      if (place != null) {
        fields.add(place);
      }
      disk.flush(Files.write(pending.resolve(RECORD), ChecksummedFile.encode(fields)));
      disk.flush(pending);
      Files.move(pending, directoryOf(lastNumber() + 1), StandardCopyOption.ATOMIC_MOVE);
      settle();
    } catch (IOException e) {
      throw StoreErrors.failed(root, e);
    }
  }

  /** Returns the log position of the last commit, or null if the committed store is empty. */
  byte @Nullable [] lastPlace() throws IOException {
    List<byte[]> record = recordOf(lastNumber());
    return record.size() > 1 ? record.get(1) : null;
  }

  /** Replaces a directory with a writable copy of the last commit. */
  void copyLastTo(Path target) throws IOException {
    long last = lastNumber();
    List<byte[]> record = recordOf(last);
    deleteTree(target);
    Files.createDirectory(target);
    if (record.isEmpty()) {
      return;
    }
    for (String line : new String(record.get(0), UTF_8).lines().toList()) {
      Path file = directoryOf(last).resolve(line.substring(0, line.indexOf(' ')));
      // RocksDB would mistake a truncated manifest for an earlier, valid one.
      if (Files.notExists(file) || !describe(file).equals(line)) {
        throw StoreErrors.damaged(root, root.relativize(file) + " is missing or changed", null);
      }
      try {
        if (isTable(file)) {
          Files.createLink(target.resolve(file.getFileName()), file);
        } else {
          Files.copy(file, target.resolve(file.getFileName()));
        }
      } catch (IOException e) {
        throw StoreErrors.failed(root, e);
      }
    }
  }

  /**
   * Removes all commits but the last, including unfinished ones. It first makes the last commit
   * durable, because an error or a crash may have interrupted that commit before its new name was
   * flushed.
   */
  void settle() throws IOException {
    disk.flush(root);
    long last = lastNumber();
    for (Path path : list(root)) {
      long number = numberOf(path);
      if (number > 0 && number < last) {
        deleteTree(path);
      }
    }
    removePending();
  }

  /**
   * Removes unfinished commits. Their names are matched by prefix, because RocksDB adds a suffix
   * while it builds a checkpoint.
   */
  private void removePending() throws IOException {
    for (Path path : list(root)) {
      if (nameOf(path).startsWith(PENDING)) {
        deleteTree(path);
      }
    }
  }

  /**
   * Fails if the file system has no hard links. Without them, RocksDB would silently copy the whole
   * store at each commit.
   */
  void requireHardLinks() throws IOException {
    Path link = root.resolve(PENDING + ".link");
    Files.deleteIfExists(link);
    try {
      Files.createLink(link, root.resolve(StoreFormat.FILE));
    } catch (IOException | UnsupportedOperationException e) {
      throw new IOException(
          "The journal's store in %s needs a file system with hard links, but cannot create one: %s"
              .formatted(root, e),
          e);
    }
    Files.delete(link);
  }

  static void deleteTree(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : list(path)) {
        deleteTree(child);
      }
    }
    Files.deleteIfExists(path);
  }

  /**
   * Reads a commit's record file, which holds the list of the commit's files and its log position.
   * Returns an empty list if the number is 0.
   */
  private List<byte[]> recordOf(long number) throws IOException {
    if (number == 0) {
      return List.of();
    }
    Path file = directoryOf(number).resolve(RECORD);
    String name = root.relativize(file).toString();
    try {
      return ChecksummedFile.decode(read(file), root, name);
    } catch (NoSuchFileException e) {
      throw StoreErrors.damaged(root, name + " is missing", e);
    }
  }

  /**
   * Returns a file's name, size and checksum. Table files get no checksum: they have their own, and
   * are too large to read at each commit.
   */
  private String describe(Path file) throws IOException {
    String nameAndSize = nameOf(file) + " " + Files.size(file);
    if (isTable(file)) {
      return nameAndSize;
    }
    byte[] bytes = read(file);
    return "%s %08x".formatted(nameAndSize, ChecksummedFile.checksum(bytes, bytes.length));
  }

  private byte[] read(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (FileSystemException notOpened) {
      throw notOpened;
    } catch (IOException e) {
      throw reads.failed(root, file, e);
    }
  }

  /** Returns 0 if there is no commit. */
  private long lastNumber() throws IOException {
    return list(root).stream().mapToLong(CommitDirectories::numberOf).max().orElse(0);
  }

  private Path directoryOf(long number) {
    return root.resolve(PREFIX + number);
  }

  private static long numberOf(Path path) {
    String name = nameOf(path);
    return COMMIT.matcher(name).matches() ? Long.parseLong(name.substring(PREFIX.length())) : 0;
  }

  private static boolean isTable(Path file) {
    return nameOf(file).endsWith(".sst");
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }
}
