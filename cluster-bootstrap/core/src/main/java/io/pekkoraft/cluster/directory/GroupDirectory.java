package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.nio.file.Path;

/** What a data directory holds for one group alone; its log is in the journal of all groups. */
public final class GroupDirectory {
  static final String STARTED = "STARTED";
  private static final String RETURNED = "RETURNED";
  public static final String SNAPSHOTS = "snapshots";
  public static final String STORE = "store";

  private final StorageProvider provider;
  private final Path path;
  private final Identity identity;
  private final History history;
  private final boolean isNew;
  private volatile boolean started;
  private volatile boolean returned;

  /**
   * What the data directory knows of earlier members of a group of this name.
   *
   * @param later true if this member came back to the group as a new one
   * @param first true if no member of the group is known to have run here before
   * @param followsDeleted true if a group of this name was deleted here
   */
  record History(boolean later, boolean first, boolean followsDeleted) {}

  private GroupDirectory(
      StorageProvider provider,
      Path path,
      Identity identity,
      History history,
      boolean isNew,
      boolean started,
      boolean returned) {
    this.provider = provider;
    this.path = path;
    this.identity = identity;
    this.history = history;
    this.isNew = isNew;
    this.started = started;
    this.returned = returned;
  }

  /**
   * Opens it, creating it if there is none. Blocks.
   *
   * @param identity who the member is
   */
  static GroupDirectory open(
      StorageProvider provider, Path path, Identity identity, History history) throws IOException {
    try (Storage files = provider.open(path)) {
      boolean isNew = !provider.directories(path).contains(SNAPSHOTS);
      boolean marked = files.list().contains(STARTED);
      if (marked) {
        // The process that created the mark may have been killed before it was durable.
        files.syncDirectory();
      }
      // Only a member has snapshots: they say so too, should the mark be lost with the journal.
      boolean started;
      try (Storage snapshots = provider.open(path.resolve(SNAPSHOTS))) {
        started = marked || !snapshots.list().isEmpty();
      }
      boolean returned = files.list().contains(RETURNED);
      return new GroupDirectory(provider, path, identity, history, isNew, started, returned);
    }
  }

  public Identity identity() {
    return identity;
  }

  /** True if it was opened for the first time, and its member has not founded a log since. */
  public boolean isNew() {
    return isNew && !started;
  }

  /** True if the member came back to the group as a new one. */
  public boolean isLater() {
    return history.later();
  }

  /** True if no member is known to have run here before this one: there may be no group yet. */
  public boolean mayBeFirst() {
    return history.first();
  }

  /** True if a group of this name was deleted here: its persistence ids are not used again. */
  public boolean followsDeleted() {
    return history.followsDeleted();
  }

  /** Where the state machine's snapshots are. */
  public Path snapshots() {
    return path.resolve(SNAPSHOTS);
  }

  /** Where the replicated journal keeps its state. Other groups have no such directory. */
  public Path store() {
    return path.resolve(STORE);
  }

  /**
   * True if this node's log was founded once: if its journal is empty now, it was lost. A file
   * beside the journal says so, or a snapshot, because the journal cannot say it of itself.
   */
  public boolean wasStarted() {
    return started;
  }

  /** True if a member that came back as a new one has run here, whatever INCARNATIONS says now. */
  boolean hasReturned() {
    return returned;
  }

  /** Makes {@link #wasStarted} true for good. Blocks. */
  public void markStarted() throws IOException {
    if (!started) {
      mark(STARTED);
      started = true;
    }
    if (isLater() && !returned) {
      mark(RETURNED);
      returned = true;
    }
  }

  private void mark(String name) throws IOException {
    try (Storage files = provider.open(path)) {
      files.create(name).close();
      files.syncDirectory();
    }
  }
}
