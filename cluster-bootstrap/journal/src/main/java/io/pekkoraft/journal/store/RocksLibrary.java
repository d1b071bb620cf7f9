package io.pekkoraft.journal.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library, and explains what to do if that fails. */
final class RocksLibrary {
  /**
   * The first failure. Loading is not retried, because RocksDB could then wait forever for the
   * failed attempt.
   */
  private static @Nullable Throwable failure;

  private RocksLibrary() {}

  @SuppressWarnings("StaticAssignmentOfThrowable") // used only as the cause of new exceptions
  static synchronized void load() throws IOException {
    if (failure == null) {
      try {
        loadWithoutLeftovers();
        return;
      } catch (IOException | LinkageError | RuntimeException e) {
        failure = e;
      }
    }
    if (failure.getCause() instanceof ClassNotFoundException) {
      throw new IOException(
          "The journal needs RocksDB, which is not on the class path. Remove its exclusion from the"
              + " dependency io.pekkoraft:pekko-raft-journal-plugin, which brings it.",
          failure);
    }
    throw new IOException(
        ("The journal cannot load RocksDB's native library on %s %s: %s. RocksDB unpacks the"
                + " library into the directory that the environment variable ROCKSDB_SHAREDLIB_DIR"
                + " names, or else into %s. That directory must be writable and must not be mounted"
                + " noexec, and the system needs libstdc++.")
            .formatted(
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                failure,
                System.getProperty("java.io.tmpdir")),
        failure);
  }

  /**
   * Unpacks and loads the library, and deletes the file at once. By default, RocksDB unpacks it
   * under a new name at each start, and deletes it only at an orderly exit.
   */
  private static void loadWithoutLeftovers() throws IOException {
    NativeLibraryLoader loader = NativeLibraryLoader.getInstance();
    String chosen = System.getenv("ROCKSDB_SHAREDLIB_DIR");
    Path parent =
        Path.of(chosen == null || chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
    // A library that is installed on java.library.path needs no writable directory.
    if (Files.isWritable(parent)) {
      Path directory = Files.createTempDirectory(parent, "rocksdbjni");
      try {
        loader.loadLibrary(directory.toString());
      } finally {
        delete(directory);
      }
    }
    RocksDB.loadLibrary(); // skips the native library if it was loaded above
  }

  private static void delete(Path directory) {
    try {
      CommitDirectories.deleteTree(directory);
    } catch (IOException inUse) {
      // Some file systems, such as NFS, cannot remove a file that is still open. RocksDB deletes
      // the file when the JVM exits.
    }
  }
}
