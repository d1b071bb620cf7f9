package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.address.Incarnation;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.role.context.DiskOrigin;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds a node's identity and the durable state of all its groups. Only one
 * process can have it open at a time.
 *
 * <p>A new directory gets a random number, its <em>incarnation</em>. A node that loses its
 * directory therefore restarts with a different identity.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  public static final String IDENTITY = "IDENTITY";

  /**
   * Prefix of the name of a group's directory. Without it, the directory's name could clash with
   * that of another file, or be "..".
   */
  public static final String GROUP = "group-";

  /**
   * Prefix of a set-aside directory, which keeps the files of a member that was replaced. The group
   * name and the incarnation follow the prefix.
   */
  static final String SET_ASIDE = "set-aside-";

  /**
   * Limits the number of set-aside directories for each group, so that repeated data loss cannot
   * fill the disk.
   */
  private static final int MOST_SET_ASIDE = 3;

  /** Limits the size of the INCARNATIONS file, which keeps a line for each deleted group name. */
  private static final int MOST_DELETED_NAMES = 10_000;

  private final StorageProvider provider;
  private final Path path;
  private final Storage files;
  private final LocalNode owner;
  private final LongSupplier random;

  /**
   * The incarnation of the current local member, by group name. A group is listed only if its first
   * local member was replaced or deleted; otherwise its member has the directory's incarnation.
   */
  private final Map<String, Long> incarnations;

  /** The groups whose new member must not run yet, because its incarnation is not on disk. */
  private final Set<String> unwritten = new LinkedHashSet<>();

  private final Map<String, DeletionFile> deletions;

  /**
   * The callbacks that were registered with {@link #beforeReplacing}, by group name. Each callback
   * closes the files that are still open after the group's member has stopped.
   */
  private final Map<String, Runnable> releases = new TreeMap<>();

  /** Caches the names of all set-aside directories. Null if they have to be listed again. */
  private @Nullable List<String> allSetAside;

  /** Null while a tool writes the directory, because its result may still be taken elsewhere. */
  private volatile @Nullable CopiedFiles copied;

  private boolean isClosed;

  private DataDirectory(
      StorageProvider provider,
      Path path,
      Storage files,
      LocalNode owner,
      LongSupplier random,
      Map<String, Long> incarnations,
      Map<String, DeletionFile> deletions) {
    this.provider = provider;
    this.path = path;
    this.files = files;
    this.owner = owner;
    this.random = random;
    this.incarnations = incarnations;
    this.deletions = deletions;
  }

  /**
   * Opens the directory of a node for a tool, creating it if there is none. Blocks.
   *
   * @param provider opens the directory and its subdirectories
   * @param random supplies the incarnation of a new directory, and of each new member of a group
   * @throws OperatorException if the directory belongs to another node, is in use, or cannot be
   *     used
   */
  static DataDirectory open(
      StorageProvider provider, Path path, String cluster, NodeId node, LongSupplier random) {
    return open(provider, path, new Ownership.Claim(cluster, node, false, false), random, false);
  }

  /** Opens or creates the directory for the node that the claim describes. Blocks. */
  public static DataDirectory open(
      StorageProvider provider, Path path, Ownership.Claim claim, LongSupplier random) {
    return open(provider, path, claim, random, true);
  }

  private static DataDirectory open(
      StorageProvider provider,
      Path path,
      Ownership.Claim claim,
      LongSupplier random,
      boolean runsMembers) {
    boolean local = provider instanceof DirectoryStorageProvider;
    Path directory =
        local ? LocalDirectory.requireUnambiguous(path) : path.toAbsolutePath().normalize();
    try {
      if (local) {
        VolumeSwap.finishInterrupted(directory);
        LocalDirectory.prepare(directory);
      }
      Storage files = provider.open(directory);
      try {
        DirectoryRewrite.requireFinished(directory, files);
        Ownership found = Ownership.of(provider, directory, files, claim, random);
        DataDirectory opened =
            new DataDirectory(
                provider,
                directory,
                files,
                found.owner(),
                random,
                found.incarnations(),
                DeletionFile.readAll(files));
        opened.copied = runsMembers ? CopiedFiles.open(provider, directory, files) : null;
        return opened;
      } catch (IOException | RuntimeException failed) {
        files.close();
        throw failed;
      }
    } catch (DirectoryInUseException used) {
      throw refuse(
          directory,
          "is in use by another process. Stop that process, or choose another" + " data directory");
    } catch (AccessDeniedException denied) {
      throw refuse(
          directory,
          "cannot be used: no permission for "
              + denied.getFile()
              + ". Make the node's user the owner by running this as root: chown -R USER '"
              + directory
              + "'");
    } catch (IOException failed) {
      throw refuse(directory, "cannot be used: " + failed);
    }
  }

  public Path path() {
    return path;
  }

  /** Returns the storage for the directory's top-level files. */
  public Storage files() {
    return files;
  }

  /**
   * Tells a group's member whether its files are copies.
   *
   * @param mayBlock runs the file operations
   */
  public DiskOrigin origin(String group, Executor mayBlock) {
    CopiedFiles known = copied;
    return known == null ? DiskOrigin.UNKNOWN : known.of(group, mayBlock);
  }

  /** Opens and locks the directory of the write-ahead log. Blocks. */
  Storage openJournal() throws IOException {
    return provider.open(path.resolve(StoreDirectories.JOURNAL));
  }

  /** Returns the node to which the directory belongs. */
  public LocalNode owner() {
    return owner;
  }

  /**
   * Opens a group's subdirectory, creating it if necessary. Blocks.
   *
   * @param name a valid name, see {@link io.pekkoraft.log.NameRules}
   * @throws OperatorException if it cannot be used
   */
  public synchronized GroupDirectory group(String name) {
    try {
      return openGroup(name);
    } catch (IOException failed) {
      throw refuse(path, "cannot be used: " + failed);
    }
  }

  private GroupDirectory openGroup(String name) throws IOException {
    requireOpen();
    requireOwnFiles(name);
    if (unwritten.contains(name)) {
      IncarnationsFile.write(files, incarnations);
      unwritten.clear();
    }
    for (String deleted : List.copyOf(deletions.keySet())) {
      if (deleted.equalsIgnoreCase(name)) { // some disks ignore case in directory names
        removeDeletedFiles(deleted);
      }
    }
    if (deletions.containsKey(name) && !incarnations.containsKey(name)) {
      // The INCARNATIONS file has lost this group's line. Draw a new incarnation, because the
      // deleted member must not run again.
      incarnations.put(name, anotherIncarnation());
      IncarnationsFile.write(files, incarnations);
    }
    GroupDirectory found = part(name);
    if (found.hasReturned() && !found.isLater()) {
      // A replacement member has run here, but its incarnation is lost. The original incarnation
      // must not be reused, so draw a new one. The new incarnation has no log, so the member will
      // rejoin its group.
      LOG.warn(
          "the data directory {} has lost the {} entry of '{}'", path, IncarnationsFile.NAME, name);
      incarnations.put(name, anotherIncarnation());
      return part(name);
    }
    return found;
  }

  /**
   * Returns the names of the groups that have had a member in this directory. Blocks.
   *
   * @throws OperatorException if it cannot be used
   */
  public synchronized List<String> groups() {
    try {
      List<String> held = new ArrayList<>();
      for (String directory : provider.directories(path)) {
        String name = directory.startsWith(GROUP) ? directory.substring(GROUP.length()) : "";
        if (!name.isEmpty() && !hasFilesLeft(name) && (isLater(name) || wasStarted(directory))) {
          held.add(name);
        }
      }
      return held;
    } catch (IOException failed) {
      throw refuse(path, "cannot be used: " + failed);
    }
  }

  private boolean wasStarted(String directory) throws IOException {
    try (Storage part = provider.open(path.resolve(directory))) {
      return part.list().contains(GroupDirectory.STARTED);
    }
  }

  private GroupDirectory part(String name) throws IOException {
    return GroupDirectory.open(
        provider,
        path.resolve(GROUP + name),
        identity(name),
        new GroupDirectory.History(isLater(name), !hasSetAside(name), deletions.containsKey(name)));
  }

  private boolean hasSetAside(String name) throws IOException {
    if (allSetAside == null) {
      allSetAside =
          provider.directories(path).stream().filter(each -> each.startsWith(SET_ASIDE)).toList();
    }
    return allSetAside.stream().anyMatch(each -> each.startsWith(SET_ASIDE + name + "-"))
        && !setAside(name).isEmpty();
  }

  /**
   * Whether the group's current member replaces an earlier member that lost its data. False if it
   * is the first member, or if the earlier member was deleted.
   */
  public synchronized boolean isLater(String name) {
    Long own = incarnations.get(name);
    DeletionFile deletion = deletions.get(name);
    return own != null && (deletion == null || deletion.successor() != own);
  }

  private long anotherIncarnation() {
    return Incarnation.another(owner.incarnation(), random.getAsLong());
  }

  /** Returns the identity of this node's member of a group, even if it has not started yet. */
  public synchronized Identity identity(String name) {
    return owner.in(name, incarnations.getOrDefault(name, owner.incarnation()));
  }

  /**
   * Prepares this node to rejoin a group as a new member, with an empty subdirectory. The old
   * member's files are {@linkplain #setAside(String) set aside}. After a crash during this call,
   * the next start finds the old member unusable and replaces it again. Blocks.
   *
   * @return the new member's subdirectory
   * @throws OperatorException if the group already has too many set-aside directories
   * @throws IOException if the disk fails; the call can then be repeated
   */
  public synchronized GroupDirectory replaceMember(String name) throws IOException {
    releases.getOrDefault(name, () -> {}).run();
    GroupDirectory before = openGroup(name);
    if (before.wasStarted()) {
      List<String> kept = setAside(name);
      if (kept.size() >= MOST_SET_ASIDE) {
        throw refuse(
            path,
            "has lost the group '"
                + name
                + "' several times: check the disk, then delete "
                + String.join(", ", kept)
                + " in it, and start this process again");
      }
      allSetAside = null;
      provider.rename(
          path.resolve(GROUP + name), setAsideName(name, before.identity().incarnation()));
    }
    incarnations.put(name, anotherIncarnation());
    unwritten.add(name);
    GroupDirectory successor = openGroup(name);
    if (copied != null) {
      copied.forget(name); // a new member has promised nothing that a copy could lack
    }
    return successor;
  }

  /** Returns the directory of the store for a group of the replicated journal. */
  public Path store(String group) {
    return path.resolve(GROUP + group).resolve(GroupDirectory.STORE);
  }

  /** Runs {@code release} each time before the files of this group's member are set aside. */
  public synchronized void beforeReplacing(String group, Runnable release) {
    releases.put(group, release);
  }

  /** Whether a file or directory in a data directory belongs to the given group alone. */
  public static boolean isOfGroup(String file, String group) {
    return file.equals(GROUP + group)
        || file.matches(Pattern.quote(SET_ASIDE + group) + "-[0-9a-f]{16}")
        || file.equals(DeletionFile.name(group))
        || file.equals(CopiedFiles.name(group))
        || file.equals(GrowthMark.name(group));
  }

  /** The name of the directory in which the files of a replaced member are set aside. */
  public static String setAsideName(String group, long incarnation) {
    return SET_ASIDE + group + String.format("-%016x", incarnation);
  }

  /** Returns the names of a group's set-aside directories. Blocks. */
  public List<String> setAside(String name) throws IOException {
    return setAside(provider, path, name);
  }

  public static List<String> setAside(StorageProvider provider, Path path, String name)
      throws IOException {
    Pattern ofGroup = Pattern.compile(Pattern.quote(SET_ASIDE + name) + "-[0-9a-f]{16}");
    return provider.directories(path).stream()
        .filter(directory -> ofGroup.matcher(directory).matches())
        .toList();
  }

  // --- deleting a group

  /**
   * Marks a stopped group as deleted, in one durable step. From now on, starting a group of that
   * name creates a new member without data. The caller then calls {@link #removeDeletedFiles} and
   * {@link #logsErased}. Blocks.
   *
   * @throws OperatorException if too many names were deleted, or if the name differs only in case
   *     from that of another group
   */
  public synchronized void markDeleted(String name) throws IOException {
    requireOpen();
    requireExactCase(name);
    DeletionFile before = deletions.get(name);
    if (before == null && deletions.size() >= MOST_DELETED_NAMES) {
      throw refuse(
          path,
          "remembers "
              + MOST_DELETED_NAMES
              + " names of deleted groups, and has no room for '"
              + name
              + "'. Reuse earlier group names, or replace this node by one with an empty data"
              + " directory");
    }
    Set<Long> members = new LinkedHashSet<>(before == null ? List.of() : before.logsLeft());
    members.add(identity(name).incarnation());
    for (String kept : setAside(name)) {
      members.add(Long.parseUnsignedLong(kept.substring(kept.lastIndexOf('-') + 1), 16));
    }
    DeletionFile deletion = new DeletionFile(anotherIncarnation(), true, List.copyOf(members));
    // Record the deletion in memory first. A write that reports a failure may still have reached
    // the disk, so the group must count as deleted in that case too.
    deletions.put(name, deletion);
    deletion.write(files, name);
  }

  /**
   * Rejects a name that differs from another group's only in case. On a case-insensitive disk,
   * deleting "Counter" would remove the files of "counter", or overwrite its deletion record.
   */
  private void requireExactCase(String name) throws IOException {
    String other = inOtherCase(name);
    if (other != null) {
      throw refuse(
          path,
          ("has no group '%s', and does not delete that name: it differs only in case from '%s',"
                  + " and some disks ignore case. Check the spelling")
              .formatted(name, other));
    }
  }

  /**
   * Rejects a name whose directory or deletion record would be shared with another group, because
   * the disk ignores case.
   */
  private void requireOwnFiles(String name) throws IOException {
    if (provider instanceof DirectoryStorageProvider && LocalDirectory.ignoresCase(path)) {
      String other = inOtherCase(name);
      if (other != null) {
        throw refuse(
            path,
            ("cannot hold the group '%s': the name differs only in case from '%s', and this disk"
                    + " ignores case. Check the spelling, or choose another name")
                .formatted(name, other));
      }
    }
  }

  /**
   * Returns the name of an existing or deleted group that differs from {@code name} only in case.
   * Returns null if there is no such group, or if {@code name} has a directory of its own.
   */
  private @Nullable String inOtherCase(String name) throws IOException {
    List<String> known = new ArrayList<>();
    for (String directory : provider.directories(path)) {
      if (directory.startsWith(GROUP)) {
        known.add(directory.substring(GROUP.length()));
      }
    }
    if (known.contains(name)) {
      return null;
    }
    known.addAll(deletions.keySet());
    return known.stream()
        .filter(other -> other.equalsIgnoreCase(name) && !other.equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Whether a group of this name was ever deleted here. */
  public synchronized boolean hasDeleted(String name) {
    return deletions.containsKey(name);
  }

  private boolean hasFilesLeft(String name) {
    DeletionFile deletion = deletions.get(name);
    return deletion != null && deletion.filesLeft();
  }

  /** Removes any remaining files of a deleted group. Blocks. */
  public synchronized void removeDeletedFiles(String name) throws IOException {
    requireOpen();
    DeletionFile deletion = deletions.get(name);
    if (deletion == null || !deletion.filesLeft()) {
      return;
    }
    // Write the deletion file again, because markDeleted may have failed and recorded the deletion
    // only in memory.
    deletion.write(files, name);
    // Change the incarnation first, so that the old member cannot start with partial data.
    incarnations.put(name, deletion.successor());
    IncarnationsFile.write(files, incarnations);
    List<String> directories = new ArrayList<>(setAside(name));
    directories.add(GROUP + name);
    for (String directory : directories) {
      DirectoryTree.delete(provider, path.resolve(directory));
    }
    if (copied != null) {
      copied.forget(name);
    }
    new GrowthMark(files, name).remove();
    files.syncDirectory();
    store(name, new DeletionFile(deletion.successor(), false, deletion.logsLeft()));
  }

  /** Returns the deletions whose logs might still need to be erased, by group name. */
  public synchronized Map<String, DeletionFile> unfinishedDeletions() {
    Map<String, DeletionFile> unfinished = new TreeMap<>(deletions);
    unfinished.values().removeIf(deletion -> deletion.logsLeft().isEmpty());
    return unfinished;
  }

  /** Records that a deletion is complete. The group's files must already be removed. Blocks. */
  public synchronized void logsErased(String name, DeletionFile deletion) throws IOException {
    requireOpen();
    store(name, new DeletionFile(deletion.successor(), false, List.of()));
  }

  private void store(String name, DeletionFile deletion) throws IOException {
    deletion.write(files, name);
    deletions.put(name, deletion);
  }

  /** Unlocks the directory. Call this only after all writes to it have ended. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    if (copied != null) {
      copied.close();
    }
    files.close();
  }

  /**
   * Prevents writes after the directory is unlocked. A deletion or a rejoin may still be running
   * when its actor system has terminated.
   */
  private void requireOpen() throws IOException {
    if (isClosed) {
      throw new IOException("the data directory was closed, because the actor system has ended");
    }
  }

  static OperatorException refuse(Path directory, String what) {
    return OperatorException.configuration(
        "the data directory " + directory + " (" + StoreDirectories.DATA_DIR + ") " + what + ".");
  }
}
