package io.pekkoraft.journal.store;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A {@link RocksStore} snapshot in the form of a checkpoint. Closing deletes its files. */
record CheckpointFiles(Path directory, List<StateFile> files) implements CapturedFiles {

  private static final String EXPORT = "export";
  private static final String TABLE = ".sst";
  private static final int FEW_OPEN_FILES = 32;

  static CheckpointFiles create(Path store, RocksDatabase database) throws IOException {
    deleteLeftovers(store);
    database.checkpoint(store.resolve(EXPORT));
    // The files are listed now, because a later listing could miss files that are being deleted.
    // The names of table files are numbers, so sorting puts the oldest first.
    try (Stream<Path> all = Files.list(store.resolve(EXPORT))) {
      return new CheckpointFiles(
          store.resolve(EXPORT),
          all.sorted().<StateFile>map(file -> new CheckedFile(file, database)).toList());
    }
  }

  static void deleteLeftovers(Path store) throws IOException {
    CommitDirectories.deleteTree(store.resolve(EXPORT));
    CommitDirectories.deleteTree(store.resolve(EXPORT + ".tmp")); // RocksDB's temporary name
  }

  static boolean isCheckpoint(List<StateFile> files) {
    return files.stream().anyMatch(file -> file.name().equals("CURRENT"));
  }

  /**
   * Creates a database from the files. Table files are linked, and the rest are copied because
   * RocksDB may change them.
   */
  static void install(List<StateFile> files, Path database) throws IOException {
    CommitDirectories.deleteTree(database);
    Files.createDirectory(database);
    for (StateFile file : files) {
      if (file.name().endsWith(TABLE)) {
        file.linkTo(database.resolve(file.name()));
      } else {
        file.copyTo(database.resolve(file.name()));
      }
    }
  }

  static List<Path> tablesOf(Path database) throws IOException {
    try (Stream<Path> all = Files.list(database)) {
      return all.filter(file -> file.toString().endsWith(TABLE)).toList();
    } catch (NoSuchFileException beingReplaced) {
      return List.of();
    }
  }

  /**
   * Verifies RocksDB's manifest by opening the checkpoint as a database. A running database never
   * reads its manifest, so it would not notice that the manifest is damaged.
   */
  static void verifyManifest(Path checkpoint) throws RocksDBException, IOException {
    Set<Path> unlisted = new HashSet<>(tablesOf(checkpoint));
    try (Options options =
            new Options().setMaxOpenFiles(FEW_OPEN_FILES).setMaxFileOpeningThreads(1);
        RocksDB copy = RocksDB.openReadOnly(options, checkpoint.toString())) {
      copy.getLiveFilesMetaData()
          .forEach(table -> unlisted.remove(Path.of(checkpoint.toString(), table.fileName())));
    }
    // RocksDB treats a record with a damaged length as the end of the manifest, and silently opens
    // an earlier state. Table files that the manifest does not list reveal such damage.
    if (!unlisted.isEmpty()) {
      throw new RocksDBException(
          "the manifest lacks " + unlisted.iterator().next().getFileName(),
          new Status(Status.Code.Corruption, Status.SubCode.None, ""));
    }
  }

  @Override
  public void close() {
    try {
      CommitDirectories.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record CheckedFile(Path path, RocksDatabase source) implements StateFile {
    @Override
    public String name() {
      return String.valueOf(path.getFileName());
    }

    @Override
    public InputStream open() throws IOException {
      return Files.newInputStream(path);
    }

    @Override
    public void verify() throws IOException {
      try {
        if (name().endsWith(TABLE)) {
          TableCheck.verify(path);
        } else if (name().startsWith("MANIFEST-")) {
          verifyManifest(Objects.requireNonNull(path.getParent()));
        }
      } catch (RocksDBException e) {
        throw new IOException(
            "The file %s of the journal's store cannot be verified: %s"
                .formatted(name(), e.getMessage()),
            source.noteFailure(e));
      }
    }
  }
}
