package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file operations of {@link FileSnapshotStore}. All methods block. */
final class StoredSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoredSnapshots.class);
  private static final String TEMPORARY_SUFFIX = ".tmp";

  private final Storage storage;
  private final int maxObjectBytes;
  private final AtomicLong writings = new AtomicLong();

  private StoredSnapshots(Storage storage, int maxObjectBytes) {
    this.storage = storage;
    this.maxObjectBytes = maxObjectBytes;
  }

  static StoredSnapshots open(Storage storage) throws IOException {
    return open(storage, Integer.MAX_VALUE);
  }

  /**
   * Opens the directory, and deletes partially written files.
   *
   * @param storage the directory, which the returned object then owns. It is closed on failure
   * @param maxObjectBytes the size limit for serialized objects that are saved or loaded
   */
  static StoredSnapshots open(Storage storage, int maxObjectBytes) throws IOException {
    boolean opened = false;
    try {
      for (String name : storage.list()) {
        if (name.endsWith(TEMPORARY_SUFFIX)) {
          storage.delete(name);
        }
      }
      opened = true;
      return new StoredSnapshots(storage, maxObjectBytes);
    } finally {
      if (!opened) {
        storage.close();
      }
    }
  }

  /** Saves a snapshot durably, and replaces any snapshot with the same sequence number. */
  void save(StoredObject snapshot) throws IOException {
    requireSize(snapshot);
    String hash = StoredName.hash(snapshot.persistenceId());
    StoredName name = new StoredName(hash, snapshot.sequenceNr(), snapshot.timestamp(), false);
    String temporary = name.file() + "." + writings.incrementAndGet() + TEMPORARY_SUFFIX;
    try {
      try (StorageFile file = storage.create(temporary)) {
        StoredObjectFile.write(file, snapshot);
        file.flush();
      }
      storage.rename(temporary, name.file());
      storage.syncDirectory();
      delete(hash, other -> other.sequenceNr() == snapshot.sequenceNr() && !other.equals(name));
    } catch (IOException failure) {
      deleteUnfinished(temporary, failure);
      throw new SnapshotStorageException(storage.describe(), name.file(), "saved", failure);
    }
  }

  /** Deletes the temporary file, so that retries on a full disk do not accumulate files. */
  private void deleteUnfinished(String temporary, IOException failure) {
    try {
      storage.delete(temporary);
    } catch (IOException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
  }

  private void requireSize(StoredObject snapshot) throws SnapshotTooLargeException {
    int bytes = snapshot.object().bytes().length;
    if (bytes > maxObjectBytes) {
      throw new SnapshotTooLargeException(
          "the snapshot of ["
              + snapshot.persistenceId()
              + "] takes "
              + bytes
              + " bytes when serialized",
          maxObjectBytes);
    }
  }

  /**
   * Returns the names of a persistence id's snapshots, newest first, including those marked as
   * damaged.
   */
  List<StoredName> find(String persistenceId) throws IOException {
    String hash = StoredName.hash(persistenceId);
    return storage.list().stream()
        .map(StoredName::parse)
        .filter(Objects::nonNull)
        .filter(name -> name.idHash().equals(hash))
        .sorted(
            Comparator.comparingLong(StoredName::sequenceNr)
                .thenComparingLong(StoredName::timestamp)
                .reversed())
        .toList();
  }

  /**
   * Reads one snapshot.
   *
   * @throws SnapshotDamagedException if the file is corrupt. The file is then renamed to mark it as
   *     damaged. Other failures leave its name unchanged
   * @throws SnapshotTooLargeException if the object exceeds the configured limit
   * @throws UnsupportedSnapshotVersionException if the file has a newer format
   */
  StoredObject load(String persistenceId, StoredName name) throws IOException {
    String defect;
    try (StorageFile file = storage.openForReading(name.file())) {
      StoredObject snapshot = StoredObjectFile.read(file, maxObjectBytes);
      if (snapshot.persistenceId().equals(persistenceId)
          && snapshot.sequenceNr() == name.sequenceNr()) {
        return snapshot;
      }
      defect =
          "it belongs to ["
              + snapshot.persistenceId()
              + "], sequence number "
              + snapshot.sequenceNr();
    } catch (StoredObjectFile.Defect found) {
      if (found.isNewer()) {
        throw new UnsupportedSnapshotVersionException(
            storage.describe() + "/" + name.file(), found.what());
      }
      defect = found.what();
    }
    LOG.warn(
        "Snapshot [{}] in [{}] is damaged: {}. It is put aside as [{}].",
        name.file(),
        storage.describe(),
        defect,
        name.putAside().file());
    storage.rename(name.file(), name.putAside().file());
    storage.syncDirectory();
    throw damaged(name, defect);
  }

  SnapshotDamagedException damaged(StoredName name, String defect) {
    return new SnapshotDamagedException(
        "snapshot ["
            + name.file()
            + "] in ["
            + storage.describe()
            + "] is damaged: "
            + defect
            + ". If no older one is left, this member has to be restored from the others");
  }

  /** Deletes the matching snapshots of one persistence id, including those marked as damaged. */
  void delete(String idHash, Predicate<StoredName> matching) throws IOException {
    boolean deleted = false;
    for (String file : storage.list()) {
      StoredName name = StoredName.parse(file);
      if (name != null && name.idHash().equals(idHash) && matching.test(name)) {
        storage.delete(file);
        deleted = true;
      }
    }
    if (deleted) {
      storage.syncDirectory();
    }
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }
}
