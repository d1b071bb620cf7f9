package io.pekkoraft.journal.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library, and explains what to do if that fails. */
final class RocksLibrary {
  /** RocksDB is not asked twice: after some failures, it waits for the first attempt to finish. */
  private static @Nullable Throwable failure;

  private RocksLibrary() {}

  @SuppressWarnings("StaticAssignmentOfThrowable") // it is only ever the cause of a new one
  static synchronized void load() throws IOException {
    if (failure == null) {
      try {
        RocksDB.loadLibrary();
        return;
      } catch (LinkageError | RuntimeException e) {
        failure = e;
      }
    }
    if (failure.getCause() instanceof ClassNotFoundException) {
      throw new IOException(
          "The journal needs RocksDB, which is not on the class path. Add the dependency"
              + " io.pekkoraft:pekko-raft-journal-plugin.",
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
}
