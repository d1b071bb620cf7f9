package io.pekkoraft.journal.store;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.persistence.file.FallibleStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store for simulations and tests, which keeps everything in the heap and rewrites one file at
 * each commit. It starts no thread and uses only a {@link Storage}, so it runs on a simulated disk.
 */
@SuppressWarnings("ArrayAsKeyOfSetOrMap") // the maps compare the contents of their keys
public final class MemoryStore implements OrderedStore {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryStore.class);
  private static final String FILE = "state";
  private static final String NEW_FILE = "state.new";

  private final Storage storage;
  private NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * The number of open views and scans of {@link #entries}. If there are any, a write copies the
   * map first.
   */
  private int readers;

  /** Increases when the views captured so far become invalid. */
  private int generation;

  /**
   * The number of the latest prepared commit. Completing a prepared commit with any other number
   * fails.
   */
  private long preparedNumber;

  private boolean closed;
  private volatile @Nullable IOException damage;

  private MemoryStore(Storage storage) {
    this.storage = storage;
  }

  /**
   * Opens the store at its last commit. The store takes ownership of the storage, which is closed
   * if opening fails.
   */
  public static MemoryStore open(Storage storage) throws IOException {
    MemoryStore store = new MemoryStore(storage);
    try {
      StoreFormat.require(storage, "memory");
      store.rollback();
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) {
    access();
    return entries.get(key);
  }

  @Override
  public void scan(byte[] from, byte[] to, Visitor visitor) {
    try (StoreView view = capture()) {
      view.scan(from, to, visitor);
    }
  }

  @Override
  public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
    try (StoreView view = capture()) {
      view.scanBackward(from, to, visitor);
    }
  }

  @Override
  public synchronized void put(byte[] key, byte[] value) {
    writable().put(key, value);
  }

  @Override
  public synchronized void delete(byte[] key) {
    writable().remove(key);
  }

  @Override
  public synchronized void deleteRange(byte[] from, byte[] to) {
    range(writable(), from, to).clear();
  }

  @Override
  public synchronized StoreView capture() {
    access();
    readers++;
    return new View(entries, generation);
  }

  @Override
  public synchronized void commit(byte[] place) throws IOException {
    prepareCommit(place).complete();
  }

  @Override
  public synchronized PreparedCommit prepareCommit(byte[] place) {
    requireOpen();
    List<byte[]> fields = new ArrayList<>();
    fields.add(place);
    entries.forEach((key, value) -> Collections.addAll(fields, key, value));
    byte[] bytes = ChecksummedFile.encode(fields);
    long number = ++preparedNumber;
    return () -> write(bytes, number);
  }

  private synchronized void write(byte[] bytes, long number) throws IOException {
    if (number != preparedNumber) {
      throw new IOException(
          "The journal's store was committed, rolled back or closed after this commit began.");
    }
    storage.delete(NEW_FILE);
    try (StorageFile file = storage.create(NEW_FILE)) {
      file.write(0, bytes, 0, bytes.length);
      file.flush();
    }
    storage.rename(NEW_FILE, FILE);
    storage.syncDirectory();
  }

  @Override
  public synchronized byte @Nullable [] rollback() throws IOException {
    clear();
    storage.delete(NEW_FILE);
    // A commit may have been interrupted just after it renamed its file. Make that rename durable
    // before the store relies on the commit.
    storage.syncDirectory();
    List<byte[]> fields = readLastCommit();
    for (int i = 1; i < fields.size(); i += 2) {
      entries.put(fields.get(i), fields.get(i + 1));
    }
    return fields.isEmpty() ? null : fields.get(0);
  }

  /** Returns the log position, followed by the keys and values; empty if there is no commit. */
  private List<byte[]> readLastCommit() throws IOException {
    if (!storage.list().contains(FILE)) {
      return List.of();
    }
    try (StorageFile file = storage.openForReading(FILE)) {
      byte[] bytes = new byte[Math.toIntExact(file.size())];
      file.read(0, bytes, 0, bytes.length);
      return ChecksummedFile.decode(bytes, storage.describe(), FILE);
    }
  }

  @Override
  public synchronized CompletionStage<Void> verify() {
    try {
      if (!closed) {
        readLastCommit();
      }
    } catch (StoreDamagedException e) {
      damage = e;
    } catch (IOException e) {
      return CompletableFuture.failedStage(e);
    }
    return CompletableFuture.completedStage(null);
  }

  @Override
  public @Nullable IOException damage() {
    return damage;
  }

  @Override
  public synchronized void replaceAll(Entries sorted) throws IOException {
    clear();
    storage.delete(FILE);
    storage.syncDirectory();
    for (var entry = sorted.next(); entry != null; entry = sorted.next()) {
      put(entry.getKey(), entry.getValue());
    }
  }

  @Override
  public synchronized CapturedFiles captureFiles() throws IOException {
    requireOpen();
    return EntryFiles.of(entries);
  }

  @Override
  public synchronized void restoreFiles(List<StateFile> files) throws IOException {
    replaceAll(EntryFiles.read(files));
  }

  /** Has nothing to do, because each commit rewrites the file. */
  @Override
  public synchronized CompletionStage<Void> purge(Committer committer) {
    return closed
        ? CompletableFuture.failedStage(StoreErrors.closed(storage.describe()))
        : CompletableFuture.completedStage(null);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    clear();
    closed = true;
    try {
      storage.close();
    } catch (IOException e) {
      LOG.warn("The journal's store in {} could not be released", storage.describe(), e);
    }
  }

  private void clear() {
    requireOpen();
    entries = new TreeMap<>(Arrays::compareUnsigned);
    readers = 0;
    generation++;
    preparedNumber++;
  }

  private NavigableMap<byte[], byte[]> writable() {
    access();
    if (readers > 0) {
      entries = new TreeMap<>(entries);
      readers = 0;
    }
    return entries;
  }

  private void access() {
    requireOpen();
    if (storage instanceof FallibleStorage simulated) {
      try {
        simulated.access();
      } catch (IOException e) {
        throw new StoreException(e);
      }
    }
  }

  private void requireOpen() {
    if (closed) {
      throw StoreErrors.closed(storage.describe());
    }
  }

  private static NavigableMap<byte[], byte[]> range(
      NavigableMap<byte[], byte[]> map, byte[] from, byte[] to) {
    return map.subMap(from, true, Arrays.compareUnsigned(from, to) < 0 ? to : from, false);
  }

  private final class View implements StoreView {
    private final NavigableMap<byte[], byte[]> captured;
    private final int capturedGeneration;
    private boolean released;

    View(NavigableMap<byte[], byte[]> captured, int capturedGeneration) {
      this.captured = captured;
      this.capturedGeneration = capturedGeneration;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      requireValid();
      return captured.get(key);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      visit(range(captured, from, to), visitor);
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      visit(range(captured, from, to).descendingMap(), visitor);
    }

    private void visit(Map<byte[], byte[]> range, Visitor visitor) {
      requireValid();
      for (Map.Entry<byte[], byte[]> entry : range.entrySet()) {
        if (!visitor.visit(entry.getKey(), entry.getValue())) {
          return;
        }
        requireValid();
      }
    }

    private void requireValid() {
      synchronized (MemoryStore.this) {
        if (released || capturedGeneration != generation) {
          throw StoreErrors.closed(storage.describe());
        }
        access();
      }
    }

    @Override
    @SuppressWarnings(
        "ReferenceEquality") // a different object means that a write has replaced the map
    public void close() {
      synchronized (MemoryStore.this) {
        if (!released && captured == entries) {
          readers--;
        }
        released = true;
      }
    }
  }
}
