package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read-only inspection of a {@link FileSnapshotStore} directory that is not in use. */
public final class SnapshotInspection {
  private SnapshotInspection() {}

  /**
   * The result of inspecting one file. If there is a defect, the fields from {@code persistenceId}
   * on are not valid.
   *
   * @param defect a description of the problem, or null
   * @param newer whether the defect is an unsupported, newer format version
   */
  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  public record Snapshot(
      String file,
      @Nullable String defect,
      boolean newer,
      String persistenceId,
      long sequenceNr,
      long timestamp,
      int serializerId,
      String manifest,
      byte[] bytes) {
    /**
     * Returns whether recovery would load this snapshot: it is intact and not marked as damaged.
     */
    public boolean isUsable() {
      StoredName name = StoredName.parse(file);
      return defect == null && name != null && !name.damaged();
    }
  }

  /** Inspects all snapshots in a directory, including those that are marked as damaged. */
  public static List<Snapshot> inspect(Storage storage) throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    for (String file : storage.list()) {
      StoredName name = StoredName.parse(file);
      if (name != null) {
        snapshots.add(inspect(storage, name));
      }
    }
    return snapshots;
  }

  private static Snapshot inspect(Storage storage, StoredName name) throws IOException {
    StoredObject stored;
    try (StorageFile file = storage.openForReading(name.file())) {
      stored = StoredObjectFile.read(file, Integer.MAX_VALUE);
    } catch (StoredObjectFile.Defect defect) {
      return new Snapshot(
          name.file(), defect.what(), defect.isNewer(), "", 0, 0, 0, "", new byte[0]);
    }
    boolean matchesName =
        StoredName.hash(stored.persistenceId()).equals(name.idHash())
            && stored.sequenceNr() == name.sequenceNr();
    return new Snapshot(
        name.file(),
        matchesName
            ? null
            : "it belongs to ["
                + stored.persistenceId()
                + "], sequence number "
                + stored.sequenceNr(),
        false,
        stored.persistenceId(),
        stored.sequenceNr(),
        stored.timestamp(),
        stored.object().serializerId(),
        stored.object().manifest(),
        stored.object().bytes());
  }
}
