package io.pekkoraft.journal.group;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.Library;

/** Checks the libraries that the replicated journal uses. */
final class JournalLibraries {
  private static final String ROCKSDB_CLASS = "org.rocksdb.RocksDB";

  private static final Library ROCKSDB =
      new Library(
          "org.rocksdb:rocksdbjni", "9.0.0", ROCKSDB_CLASS, ROCKSDB_CLASS, "enableFileDeletions");

  private JournalLibraries() {}

  /**
   * @throws OperatorException if this process needs RocksDB, and the library is missing or too old
   */
  static void check(boolean needsRocksDb, ClassLoader loader) {
    if (needsRocksDb) {
      requirePresence(loader);
      ROCKSDB.require("a member of the replicated journal", loader);
    }
  }

  private static void requirePresence(ClassLoader loader) {
    try {
      Class.forName(ROCKSDB_CLASS, false, loader);
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      throw OperatorException.configuration(
          "a member of the replicated journal needs org.rocksdb:rocksdbjni, which is not on the"
              + " class path. Remove its exclusion from the dependency"
              + " io.pekkoraft:pekko-raft-journal-plugin, which brings it.");
    }
  }
}
