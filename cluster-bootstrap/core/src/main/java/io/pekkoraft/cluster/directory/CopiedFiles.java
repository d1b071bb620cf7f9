package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.InodeMark;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.role.context.DiskOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which members of a copied data directory have not caught up with a leader yet. Each has
 * an empty file COPIED-NAME, and restricts its votes (see {@code CopiedDisk}).
 *
 * <p>The directory is marked as an original again only when all those files are durable. So neither
 * a crash nor a full disk ends a doubt. Thread-safe.
 */
final class CopiedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final String PREFIX = "COPIED-";

  /** The least time between two renewals of the mark, however many groups are written. */
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final StorageProvider provider;
  private final Path path;
  private final Storage files;

  /** The groups whose members are in doubt. */
  private final Set<String> doubted = new ConcurrentSkipListSet<>();

  private final AtomicBoolean isStoreDue = new AtomicBoolean();
  private final AtomicReference<@Nullable Long> renewedNanos = new AtomicReference<>();

  /** The groups whose doubt was last made durable, or null if a new copy has stored none yet. */
  private @Nullable Set<String> stored;

  /** Whether this process has declared the files that it started on to be the originals. */
  private boolean isMarked;

  private boolean hasWarned;
  private boolean isClosed;

  private CopiedFiles(StorageProvider provider, Path path, Storage files) {
    this.provider = provider;
    this.path = path;
    this.files = files;
  }

  /** Checks a data directory before any of its members runs. Blocks. */
  static CopiedFiles open(StorageProvider provider, Path path, Storage files) throws IOException {
    CopiedFiles copied = new CopiedFiles(provider, path, files);
    copied.doubted.addAll(withoutPrefix(PREFIX, files.list()));
    if (provider.isCopy(path)) {
      copied.doubted.addAll(withoutPrefix(DataDirectory.GROUP, provider.directories(path)));
    } else {
      copied.stored = new TreeSet<>(copied.doubted);
    }
    if (!copied.doubted.isEmpty()) {
      LOG.info(
          "the data directory {} is a copy. Until a member in it has caught up with a leader, it"
              + " votes only when all other voters of its group answer",
          path);
    }
    copied.store();
    return copied;
  }

  private static List<String> withoutPrefix(String prefix, List<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  static String name(String group) {
    return PREFIX + group;
  }

  /**
   * @param mayBlock runs the file operations
   */
  DiskOrigin of(String group, Executor mayBlock) {
    return new DiskOrigin() {
      @Override
      public boolean isCopy() {
        return doubted.contains(group);
      }

      @Override
      public String markers() {
        // Where each mount gives new inode numbers, the mark would bring the doubt back.
        return path.resolve(PREFIX) + "* and " + path.resolve(InodeMark.NAME);
      }

      @Override
      public void trust() {
        doubted.remove(group);
        storeSoon(mayBlock);
      }

      @Override
      public void logGrew(long nowNanos) {
        Long before = renewedNanos.get();
        if (before == null || nowNanos - before >= RENEWAL_NANOS) {
          renewedNanos.set(nowNanos);
          storeSoon(mayBlock);
        }
      }
    };
  }

  /** Ends the doubt about a group whose files are deleted or set aside. Blocks. */
  void forget(String group) {
    if (doubted.remove(group)) {
      store();
    }
  }

  private void storeSoon(Executor mayBlock) {
    if (isStoreDue.compareAndSet(false, true)) {
      mayBlock.execute(this::store);
    }
  }

  /** Brings the files up to date, and renews the mark. The next call makes up for a failure. */
  private synchronized void store() {
    isStoreDue.set(false);
    if (isClosed) {
      return;
    }
    try {
      storeDoubts();
      // A later copy has been put back under the running process, and the next start must see it.
      if (!isMarked || !provider.isCopy(path)) {
        provider.markOriginal(path);
        isMarked = true;
      }
      hasWarned = false;
    } catch (IOException failed) {
      if (!hasWarned) {
        LOG.warn(
            "the data directory {} cannot renew the mark by which it notices copies. Check the"
                + " disk: {}",
            path,
            failed.toString());
      }
      hasWarned = true;
    }
  }

  private void storeDoubts() throws IOException {
    Set<String> wanted = new TreeSet<>(doubted);
    if (wanted.equals(stored)) {
      return;
    }
    Set<String> before = Objects.requireNonNullElse(stored, Set.of());
    Set<String> present = new TreeSet<>(withoutPrefix(PREFIX, files.list()));
    for (String group : wanted) {
      // A file that was stored before and is missing now has been deleted by an operator.
      if (!present.contains(group) && !before.contains(group)) {
        files.create(name(group)).close();
      }
    }
    for (String group : present) {
      if (!wanted.contains(group)) {
        files.delete(name(group));
      }
    }
    files.syncDirectory();
    stored = wanted;
  }

  /** Makes the copies that were made during this run recognizable, and writes no more. Blocks. */
  synchronized void close() {
    store();
    isClosed = true;
  }
}
