package io.pekkoraft.persistence.tool;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalEraser;
import io.pekkoraft.persistence.JournalRefusedException;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.RecoveryCheck;
import io.pekkoraft.persistence.StoredSnapshot;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.snapshot.SnapshotInspection;
import io.pekkoraft.persistence.snapshot.SnapshotInspection.Snapshot;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import io.pekkoraft.persistence.wal.inspection.LogInspection.PersistenceId;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks all members in a data directory, as a starting node would. Each log must continue where
 * its snapshot ends, according to the stored descriptor of that snapshot. This class also collects
 * the snapshot files that the logs need.
 */
final class StoredMembers {
  private static final JournalSerializer SERIALIZER = new JournalSerializer();

  private final PrintStream err;
  private final @Nullable List<StoredLog> found;
  private final StoredLog.@Nullable Founder founder;
  private final Map<String, Descriptor> descriptors = new HashMap<>();
  private final List<NeededSnapshot> needed = new ArrayList<>();
  private final Set<String> groups = new HashSet<>();
  private boolean knowsGroups;

  /** Whether a starting node would open the write-ahead log. */
  private boolean opens = true;

  private int code = LogTool.OK;

  /** The newest snapshot descriptor of a persistence id, with its sequence number. */
  private record Descriptor(long sequenceNr, StoredSnapshot stored) {}

  StoredMembers(PrintStream err) {
    this(err, null, null);
  }

  /**
   * @param found collects the logs, including the readable parts of damaged logs. If it is null,
   *     the logs are only checked
   */
  StoredMembers(
      PrintStream err, @Nullable List<StoredLog> found, StoredLog.@Nullable Founder founder) {
    this.err = err;
    this.found = found;
    this.founder = founder;
  }

  /** Reads the snapshot descriptors and the write-ahead log of a data directory. */
  void read(Path directory) throws IOException {
    Path descriptors = directory.resolve(StoreDirectories.DESCRIPTORS);
    if (Files.exists(descriptors, NOFOLLOW_LINKS)) {
      try (DirectoryStorage storage = DirectoryStorage.openExisting(descriptors)) {
        recordDescriptor(SnapshotInspection.inspect(storage));
      }
    }
    Path journal = directory.resolve(StoreDirectories.JOURNAL);
    if (Files.exists(journal, NOFOLLOW_LINKS)) {
      try (DirectoryStorage storage = DirectoryStorage.openExisting(journal)) {
        LogInspection log = LogInspection.of(storage);
        if (log.isLog()) {
          read(log);
        }
        if (found != null) {
          readRemains(storage, found);
        }
      }
    }
  }

  /**
   * Reads data that normal recovery ignores: each {@link SetAsideLog}, and snapshot descriptors
   * that have no log.
   */
  private void readRemains(Storage journal, List<StoredLog> logs) throws IOException {
    opens = false;
    for (SetAsideLog files : SetAsideLog.allIn(journal)) {
      LogInspection log = LogInspection.of(files);
      if (log.isLog()) {
        read(log);
      }
    }
    descriptors.forEach((id, descriptor) -> {
      if (logs.stream().noneMatch(log -> log.persistenceId().equals(id))) {
        StoredSnapshot stored = descriptor.stored();
        logs.add(damagedLog(id, stored.founded(), stored.snapshot(), List.of()));
      }
    });
  }

  /** Returns the exit code for the problems that have been printed so far. */
  int code() {
    return code;
  }

  /** Returns true if the write-ahead log was read and certainly has no events of the group. */
  boolean isWithout(String group) {
    return knowsGroups && !groups.contains(group);
  }

  /** Returns the snapshots that the logs depend on. Call this after {@link #read(Path)}. */
  List<NeededSnapshot> needed() {
    descriptors.forEach((id, descriptor) -> need(id, descriptor));
    descriptors.clear();
    // The snapshot of a witness has no file.
    return needed.stream().filter(snapshot -> snapshot.descriptor().hasState()).toList();
  }

  /** Records the newest descriptor of each member. Must run before the logs are read. */
  private void recordDescriptor(Collection<Snapshot> snapshots) {
    for (Snapshot snapshot : snapshots) {
      if (snapshot.isUsable() && JournalSettings.isPersistenceId(snapshot.persistenceId())) {
        recordDescriptor(snapshot);
      }
    }
  }

  private void recordDescriptor(Snapshot snapshot) {
    Descriptor before = descriptors.get(snapshot.persistenceId());
    if (before != null && before.sequenceNr() >= snapshot.sequenceNr()) {
      return;
    }
    try {
      if (snapshot.serializerId() == SERIALIZER.identifier()
          && SERIALIZER.fromBinary(snapshot.bytes(), snapshot.manifest())
              instanceof StoredSnapshot stored) {
        descriptors.put(snapshot.persistenceId(), new Descriptor(snapshot.sequenceNr(), stored));
      }
    } catch (MalformedBytesException malformed) {
      refuse(snapshot.persistenceId(), String.valueOf(malformed.getMessage()));
    }
  }

  /**
   * Checks the members in a write-ahead log. Damage to the log's files is reported by {@link
   * JournalCommands}.
   */
  private void read(LogInspection log) throws IOException {
    List<PersistenceId> ids;
    Set<String> lost;
    try {
      LogInspection.Contents contents = log.verify();
      ids = contents.ids();
      lost = contents.lost();
    } catch (WalDamagedException damage) {
      LogInspection.Salvage salvage = salvage(log, damage);
      if (salvage == null) {
        return;
      }
      ids = salvage.ids();
      lost = salvage.lost();
    }
    knowsGroups = !lost.contains("");
    Set<String> all = ids.stream().map(PersistenceId::id).collect(Collectors.toSet());
    for (PersistenceId id : ids) {
      Descriptor descriptor = descriptors.get(id.id());
      if (!lost.contains(id.id()) && isErased(log, id)) {
        descriptors.remove(id.id());
      } else if (JournalSettings.isPersistenceId(id.id())) {
        groups.add(JournalSettings.groupOf(id.id()));
        if (lost.contains(id.id())) {
          collectReadableParts(log, id, descriptor);
        } else {
          read(log, id, descriptor, all, lost);
        }
      }
    }
  }

  /** Returns whether the persistence id belongs to a deleted group. */
  private static boolean isErased(LogInspection log, PersistenceId id) throws IOException {
    boolean[] erased = {false};
    if (JournalSettings.isPersistenceId(id.id())) {
      log.replay(
          id.id(), id.highest(), last -> erased[0] = JournalEraser.isTombstone(last.payload()));
    }
    return erased[0];
  }

  /**
   * Reads the intact parts of a damaged log, or returns null if nothing is readable. If a node
   * would refuse to open the log, it is read only when the caller collects logs in {@code found}.
   */
  private LogInspection.@Nullable Salvage salvage(LogInspection log, WalDamagedException damage)
      throws IOException {
    try {
      return log.salvage(damage);
    } catch (WalException refused) {
      opens = false;
    }
    try {
      return found == null ? null : log.salvageAll(damage);
    } catch (WalException nothingLeft) {
      return null;
    }
  }

  /**
   * Returns the event in the form in which it is kept in memory. If the logs are only checked, the
   * commands are dropped, because a whole log might not fit into the heap. If the logs are
   * collected in {@code found}, the event is unchanged.
   */
  private JournalEvent kept(JournalEvent event) {
    return found == null && event instanceof LogBatch batch ? batch.unloaded() : event;
  }

  private void read(
      LogInspection log,
      PersistenceId id,
      @Nullable Descriptor descriptor,
      Set<String> all,
      Set<String> lost)
      throws IOException {
    RecoveryCheck check = RecoveryCheck.ofAnyOwner(id.id());
    try {
      if (descriptor != null) {
        check.onSnapshot(descriptor.sequenceNr(), descriptor.stored());
      }
      long from = descriptor == null ? 1 : descriptor.sequenceNr() + 1;
      log.replay(id.id(), from, event -> check.onEvent(event.sequenceNr(), kept(decoded(event))));
      RecoveredLog recovered = check.whole(id.highest());
      if (recovered == null) {
        return;
      }
      if (found != null) {
        found.add(new StoredLog(id.id(), recovered, opens, all, lost));
      }
      if (recovered.needsReadmission()) {
        throw Readmission.ofLostLog();
      }
      SnapshotDescriptor newest = recovered.newestSnapshot();
      if (newest != null) {
        descriptors.remove(id.id());
        needed.add(new NeededSnapshot(id.id(), recovered.founded().group().group(), newest));
      }
    } catch (JournalRefusedException | MalformedBytesException refused) {
      refuse(id.id(), String.valueOf(refused.getMessage()));
      boolean isDamaged =
          !(refused instanceof JournalRefusedException why)
              || why.reason() == JournalRefusedException.Reason.DAMAGED;
      if (isDamaged) {
        collectReadableParts(log, id, descriptor);
      }
      if (descriptor == null && id.deletedTo() > 0) {
        err.println(
            "  Its events up to "
                + id.deletedTo()
                + " were deleted when a snapshot took their place. That snapshot's descriptor was"
                + " not found. If the descriptors are kept elsewhere"
                + " (pekko-raft.persistence.snapshot-store.directory, or another"
                + " pekko-raft.snapshot-plugin), look there. Otherwise move the directory"
                + " snapshot-descriptors back, or restore it from a copy");
      }
    }
  }

  private void collectReadableParts(
      LogInspection log, PersistenceId id, @Nullable Descriptor descriptor) throws IOException {
    if (found == null || founder == null) {
      return;
    }
    @Nullable Founded[] founded = {descriptor == null ? null : descriptor.stored().founded()};
    List<LogBatch> batches = new ArrayList<>();
    log.replay(
        id.id(),
        0,
        entry -> {
          try {
            JournalEvent event = decoded(entry);
            if (event instanceof Founded first) {
              founded[0] = first;
            } else if (event instanceof LogBatch batch) {
              batches.add(batch);
            }
          } catch (MalformedBytesException malformed) {
            // The damage has already been reported.
          }
        });
    Founded owner = founded[0];
    SnapshotDescriptor snapshot = descriptor == null ? null : descriptor.stored().snapshot();
    found.add(
        damagedLog(id.id(), owner == null ? founder.of(id.id(), log) : owner, snapshot, batches));
  }

  private static StoredLog damagedLog(
      String id, Founded owner, @Nullable SnapshotDescriptor snapshot, List<LogBatch> batches) {
    return new StoredLog(
        id, new RecoveredLog(owner, snapshot, batches, false), false, Set.of(), Set.of());
  }

  private static JournalEvent decoded(LogInspection.Entry event) {
    if (event.serializerId() == SERIALIZER.identifier()
        && SERIALIZER.fromBinary(event.payload(), event.manifest())
            instanceof JournalEvent decoded) {
      return decoded;
    }
    throw new MalformedBytesException(
        "event "
            + event.sequenceNr()
            + " was not written by pekko-raft: another actor uses the id");
  }

  private void need(String id, Descriptor descriptor) {
    StoredSnapshot stored = descriptor.stored();
    needed.add(new NeededSnapshot(id, stored.founded().group().group(), stored.snapshot()));
  }

  private void refuse(String id, String reason) {
    err.println("log-tool: the node will refuse to start the member [" + id + "]: " + reason);
    code = LogTool.DAMAGED;
  }
}
