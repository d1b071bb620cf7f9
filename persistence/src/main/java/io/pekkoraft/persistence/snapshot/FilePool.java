package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files that the {@link FileList}s of a snapshot directory share. A file is kept while a stored
 * list or a {@link Hold} refers to it. Thread-safe.
 */
final class FilePool {

  private final Storage storage;

  /**
   * The open holds. They are referenced weakly, because some are never closed: a backup's stream,
   * and with it its hold, stays open if the HTTP client disconnects before the response.
   */
  private final Set<Hold> holds = Collections.newSetFromMap(new WeakHashMap<>());

  /**
   * Caches the hashes of the files in the last snapshot that was written. The keys come from {@link
   * #identityOf}.
   */
  private final Map<String, ListedFile> hashed = new ConcurrentHashMap<>();

  FilePool(Storage storage) {
    this.storage = storage;
  }

  /** Protects files from deletion until the hold is closed. */
  final class Hold implements Closeable {
    private final Set<String> names = new HashSet<>();

    void add(ListedFile file) {
      synchronized (FilePool.this) {
        holds.add(this);
        names.add(file.storedName());
      }
    }

    @Override
    public void close() {
      synchronized (FilePool.this) {
        holds.remove(this);
      }
    }
  }

  Storage storage() {
    return storage;
  }

  /** Returns null if the directory is not on the local file system. */
  @Nullable Path pathOf(String name) {
    return storage instanceof DirectoryStorage local ? local.pathOf(name) : null;
  }

  /** See {@link SnapshotFiles#createList}. */
  SnapshotFile write(long index, byte[] protocolState, List<StateFile> files, OutputStream meter)
      throws IOException {
    String temporary = SnapshotFiles.TEMPORARY + "own-" + index;
    List<ListedFile> entries = new ArrayList<>();
    try (Hold hold = new Hold()) {
      for (StateFile file : files) {
        ListedFile entry = hash(file, meter);
        entries.add(entry);
        hold.add(entry);
        if (!has(entry)) {
          linkOrCopy(file, temporary);
          storage.rename(temporary, entry.storedName());
        }
      }
      hashed.values().retainAll(new HashSet<>(entries));
      FileList list = FileList.of(protocolState, entries);
      linkOrCopy(StateFile.of(temporary, list.bytes()), temporary);
      return publish(temporary, index, list);
    } finally {
      storage.delete(temporary);
    }
  }

  private ListedFile hash(StateFile file, OutputStream meter) throws IOException {
    String identity = identityOf(file);
    ListedFile entry = identity == null ? null : hashed.get(identity);
    if (entry == null) {
      file.verify();
      try (InputStream in = file.open()) {
        entry = ListedFile.of(file.name(), in, meter);
      }
      if (identity != null) {
        hashed.put(identity, entry);
      }
    }
    return entry;
  }

  /**
   * Returns the key under which a file's hash is cached, or null. The hash of a small file is not
   * cached, because such a file can be replaced without a visible change of its modification time.
   */
  private static @Nullable String identityOf(StateFile file) throws IOException {
    Path path = file.path();
    if (path == null) {
      return null;
    }
    BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
    return found.fileKey() == null || found.size() < SnapshotTrailer.CHUNK
        ? null
        : "%s %s %s %s"
            .formatted(file.name(), found.fileKey(), found.size(), found.lastModifiedTime());
  }

  /** Returns whether a file of the right name and length exists. */
  boolean has(ListedFile file) throws IOException {
    try {
      file.openRaw(storage, file.storedName()).close();
      return true;
    } catch (SnapshotDamagedException missing) {
      return false;
    }
  }

  /** Links or copies a file into this directory, and flushes it. */
  void linkOrCopy(StateFile file, String name) throws IOException {
    storage.delete(name);
    Path source = file.path();
    Path link = pathOf(name);
    if (source == null || link == null || !DirectoryStorage.tryLink(link, source)) {
      try (InputStream in = file.open();
          StorageFile copy = storage.create(name)) {
        in.transferTo(new SnapshotWriter.AppendingStream(copy));
        copy.flush();
      }
    }
  }

  /** Durably renames the flushed file of a list to its final name. */
  SnapshotFile publish(String temporary, long index, FileList list) throws IOException {
    String name = SnapshotFiles.name(index, list.nameEnding());
    storage.syncDirectory(); // the files must be durable before the list is
    storage.rename(temporary, name);
    storage.syncDirectory();
    return new SnapshotFile(name, list.length(), list.contentHash());
  }

  /** Opens a snapshot as one stream. Its files are kept until the stream is closed. */
  synchronized FileListInput open(SnapshotFile snapshot) throws IOException {
    FileList list = FileList.read(storage, snapshot.name());
    if (!list.contentHash().equals(snapshot.contentHash())) {
      throw new SnapshotDamagedException(
          "snapshot file " + snapshot.name() + " does not have the hash " + snapshot.contentHash());
    }
    for (ListedFile file : list.files()) {
      file.openRaw(storage, file.storedName()).close();
    }
    Hold hold = new Hold();
    list.files().forEach(hold::add);
    return new FileListInput(list, storage, this::putAside, hold);
  }

  /**
   * Renames a damaged file, so that the next snapshot does not reuse it. When that snapshot is
   * written, the state machine's original file is verified, hashed and linked again.
   */
  synchronized void putAside(ListedFile damaged) throws IOException {
    if (storage.list().contains(damaged.storedName())) {
      hashed.values().removeIf(file -> file.hash().equals(damaged.hash()));
      storage.delete(damaged.storedName() + SnapshotFiles.DAMAGED);
      storage.rename(damaged.storedName(), damaged.storedName() + SnapshotFiles.DAMAGED);
    }
  }

  synchronized void deleteUnused() throws IOException {
    List<String> names = storage.list();
    Set<String> used = namedBy(names);
    holds.forEach(hold -> used.addAll(hold.names));
    for (String name : names) {
      if (isFileOutside(name, used)) {
        storage.delete(name); // no gradual truncation: the state machine may have the file open
      }
    }
  }

  /** Returns whether the pool has a file that none of the selected lists refers to. */
  synchronized boolean hasFilesOutside(Predicate<String> lists) throws IOException {
    List<String> names = storage.list();
    Set<String> named = namedBy(names.stream().filter(lists).toList());
    storage.syncDirectory(); // or a power loss could bring deleted files back
    return names.stream().anyMatch(name -> isFileOutside(name, named));
  }

  private Set<String> namedBy(List<String> names) throws IOException {
    Set<String> named = new HashSet<>();
    for (String name : names) {
      if (FileList.isList(name)) {
        filesOf(name).forEach(file -> named.add(file.storedName()));
      }
    }
    return named;
  }

  private static boolean isFileOutside(String name, Set<String> used) {
    return name.startsWith(ListedFile.PREFIX)
        && !used.contains(name.replace(SnapshotFiles.DAMAGED, ""));
  }

  private List<ListedFile> filesOf(String list) throws IOException {
    try {
      return FileList.read(storage, list).files();
    } catch (SnapshotDamagedException unusable) {
      return List.of();
    }
  }
}
