package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.nio.file.Path;

/**
 * One group's subdirectory of the data directory. The group's log is not here, but in the shared
 * write-ahead log.
 */
public final class GroupDirectory {
  static final String STARTED = "STARTED";
  private static final String RETURNED = "RETURNED";
  static final String ONLY_COPY = "ONLY-COPY";
  public static final String SNAPSHOTS = "snapshots";
  public static final String STORE = "store";

  private final StorageProvider provider;
  private final Path path;
  private final Identity identity;
  private final History history;
  private final boolean isNew;
  private volatile boolean started;
  private volatile boolean returned;
  private volatile boolean onlyCopy;

  /**
   * Information about earlier members with this group name in the same data directory.
   *
   * @param later true if this member replaces one that lost its data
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

  /** Opens the directory of a member, creating it if necessary. Blocks. */
  static GroupDirectory open(
      StorageProvider provider, Path path, Identity identity, History history) throws IOException {
    try (Storage files = provider.open(path)) {
      boolean isNew = !provider.directories(path).contains(SNAPSHOTS);
      boolean marked = files.list().contains(STARTED);
      if (marked) {
        // The process that created the marker file may have been killed before the file was
        // durable.
        files.syncDirectory();
      }
      // A snapshot also proves that a member has run, in case the marker was lost with the log.
      boolean started;
      try (Storage snapshots = provider.open(path.resolve(SNAPSHOTS))) {
        started = marked || !snapshots.list().isEmpty();
      }
      boolean returned = files.list().contains(RETURNED);
      GroupDirectory directory =
          new GroupDirectory(provider, path, identity, history, isNew, started, returned);
      directory.onlyCopy = files.list().contains(ONLY_COPY);
      return directory;
    }
  }

  public Identity identity() {
    return identity;
  }

  /** Whether the directory was just created, and its member has not initialized its log yet. */
  public boolean isNew() {
    return isNew && !started;
  }

  /** Whether the member replaces one that lost its data. */
  public boolean isLater() {
    return history.later();
  }

  /**
   * Whether this member may be the group's first one in this data directory. If so, the group may
   * not exist yet.
   */
  public boolean mayBeFirst() {
    return history.first();
  }

  /**
   * Whether a group of this name was deleted here. If so, the new member must not reuse the
   * persistence ids of the deleted one.
   */
  public boolean followsDeleted() {
    return history.followsDeleted();
  }

  /** Returns the directory of the state machine's snapshots. */
  public Path snapshots() {
    return path.resolve(SNAPSHOTS);
  }

  /** Returns the directory of the replicated journal's store. Other groups have none. */
  public Path store() {
    return path.resolve(STORE);
  }

  /**
   * Whether the member's log was ever initialized, so that an empty log means data loss. A lost log
   * looks like a new one, so the answer is based on whether a marker file or a snapshot exists.
   */
  public boolean wasStarted() {
    return started;
  }

  /**
   * Whether a replacement member has run here, even if the {@link IncarnationsFile} no longer lists
   * that member.
   */
  boolean hasReturned() {
    return returned;
  }

  /** Durably records that the log was initialized; see {@link #wasStarted}. Blocks. */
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

  /**
   * Whether the group was restored or recovered here, and has had no other voter since. The
   * settings then list members that have none of its data, so this member must not be replaced by a
   * new one.
   */
  public boolean isOnlyCopy() {
    return onlyCopy;
  }

  /** Makes {@link #isOnlyCopy} true, durably. Blocks. */
  public void markOnlyCopy() throws IOException {
    mark(ONLY_COPY);
    onlyCopy = true;
  }

  /** Makes {@link #isOnlyCopy} false, durably. Blocks. */
  public synchronized void markReplicated() throws IOException {
    if (onlyCopy) {
      try (Storage files = provider.open(path)) {
        files.delete(ONLY_COPY);
        files.syncDirectory();
      }
      onlyCopy = false;
    }
  }

  private void mark(String name) throws IOException {
    try (Storage files = provider.open(path)) {
      files.create(name).close();
      files.syncDirectory();
    }
  }
}
