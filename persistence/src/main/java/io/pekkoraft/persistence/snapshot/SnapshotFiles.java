package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot directory of one member. A file gets its final name only when it is complete and
 * flushed. Names are generated locally, and never taken from the network. The class is not
 * thread-safe, except that one writer, one reader and one receiver may run concurrently.
 */
public final class SnapshotFiles implements AutoCloseable {
  /**
   * "PRSESSNS", big-endian. Marks content in which the protocol's state (sessions, timers and
   * effects) precedes the state machine's bytes. Such files have a higher format version, so older
   * builds refuse them instead of passing the protocol's state to the state machine.
   */
  public static final long PROTOCOL_STATE_MAGIC = 0x5052534553534E53L;

  static final String TEMPORARY = "temporary-";

  /**
   * The file name prefix of a partially received snapshot. Its transfer can resume after a restart.
   */
  static final String RECEIVED = TEMPORARY + "received-";

  static final String SNAPSHOT = "snapshot-";
  static final String DAMAGED = ".damaged";
  private static final String NEEDS_READMISSION =
      "put the file back from a copy; without it this member can only come back as a new one";
  private static final int BUFFER = 64 * 1024;

  private final Storage storage;
  private final FilePool pool;

  private final @Nullable StoredVerdict verdictAtStart;
  private final ResultFile results;

  private SnapshotFiles(Storage storage) throws IOException {
    this.verdictAtStart = StoredVerdict.read(storage);
    this.results = new ResultFile(storage);
    this.storage = storage;
    this.pool = new FilePool(storage);
  }

  /**
   * Opens the directory, and deletes partially written files. Partially received files are kept.
   *
   * @param storage the directory, which the returned object then owns
   */
  public static SnapshotFiles open(Storage storage) throws IOException {
    for (String name : storage.list()) {
      boolean isResumable =
          name.startsWith(RECEIVED) && name.length() == received(0).length() + 2 * Long.BYTES;
      if (name.startsWith(TEMPORARY) && !isResumable && !FileList.isList(name)) {
        storage.delete(name);
      }
    }
    return new SnapshotFiles(storage);
  }

  Storage storage() {
    return storage;
  }

  /** Returns the verdict that the directory had when it was opened, or null. */
  public @Nullable StoredVerdict verdictAtStart() {
    return verdictAtStart;
  }

  /** Returns the file with the hashes of the results. It may be used beside the other methods. */
  public ResultFile results() {
    return results;
  }

  /** Durably replaces the verdict against this member. Null removes it. */
  public void storeVerdict(@Nullable StoredVerdict verdict) throws IOException {
    StoredVerdict.write(storage, verdict);
  }

  /** Starts a file for the snapshot that includes everything up to {@code index}. */
  public SnapshotWriter create(long index) throws IOException {
    String temporary = TEMPORARY + "own-" + index;
    storage.delete(temporary);
    return new SnapshotWriter(this, index, temporary, 0);
  }

  /**
   * Starts or resumes the file for a snapshot that another member sends.
   *
   * @param contentHash the announced hash, which is verified when the file is complete
   * @throws IOException on an I/O error, or if the remaining bytes do not fit on the disk. The
   *     partial file is kept
   */
  public SnapshotWriter receive(long index, long length, String contentHash) throws IOException {
    String announced = length + " " + contentHash;
    byte[] digest = sha256().digest(announced.getBytes(StandardCharsets.UTF_8));
    String temporary = received(index) + HexFormat.of().formatHex(digest, 0, Long.BYTES);
    long resumeLimit = 0;
    for (String name : storage.list()) {
      if (name.equals(temporary)) {
        resumeLimit = length;
      } else if (name.startsWith(RECEIVED)) {
        storage.delete(name);
      }
    }
    SnapshotWriter writer = new SnapshotWriter(this, index, temporary, resumeLimit);
    long toCome = length - writer.length();
    long usable = storage.usableBytes();
    if (usable < toCome) {
      writer.leave();
      throw new IOException(
          "the disk has " + usable + " bytes left, and " + toCome + " more are needed");
    }
    return writer;
  }

  FilePool pool() {
    return pool;
  }

  /**
   * Creates a durable snapshot that consists of the given immutable files. It uses hard links
   * instead of copies where possible.
   *
   * @param meter receives the bytes that are hashed, and may throttle or abort the work
   */
  public SnapshotFile createList(
      long index, byte[] protocolState, List<StateFile> files, OutputStream meter)
      throws IOException {
    return pool.write(index, protocolState, files, meter);
  }

  /**
   * Like {@link #receive}, but for a snapshot that is a {@link FileList}.
   *
   * @param reusable immutable files that this member already has. If the snapshot contains one of
   *     them, the local file is reused
   */
  public FileListReceiver receiveList(
      long index, long length, String contentHash, List<Path> reusable) {
    return new FileListReceiver(pool, index, length, contentHash, reusable);
  }

  /**
   * Copies a snapshot from a stream, and stores it only if it has the given length and hash. The
   * snapshot may be a single file or a {@link FileList}.
   */
  public SnapshotFile copyFrom(InputStream in, long index, long length, String contentHash)
      throws IOException {
    if (!FileList.isList(contentHash)) {
      try (SnapshotWriter writer = create(index)) {
        in.transferTo(writer.stream());
        return writer.commit(length, contentHash);
      }
    }
    try (FileListReceiver receiver = receiveList(index, length, contentHash, List.of())) {
      long offset = 0;
      for (byte[] part = in.readNBytes(BUFFER); part.length > 0; part = in.readNBytes(BUFFER)) {
        SnapshotFile complete = receiver.accept(offset, part);
        if (complete != null) {
          return complete;
        }
        offset += part.length;
      }
      throw new SnapshotDamagedException("the snapshot of entry " + index + " is cut off");
    }
  }

  /** Like {@link #openVerified}, but returns a {@link ListedState} for a list of files. */
  public InputStream openToRestore(SnapshotFile file) throws IOException {
    if (!FileList.isList(file.name())) {
      return openVerified(file);
    }
    check(file.name());
    return ListedState.open(pool, file);
  }

  /** Returns whether the snapshot is a {@link FileList} that names a missing or damaged file. */
  public boolean lacksFiles(SnapshotFile file) {
    try {
      if (FileList.isList(file.name())) {
        pool.open(file).close();
      }
      return false;
    } catch (IOException unusable) {
      return true;
    }
  }

  /** Returns the directory's name, for use in log and error messages. */
  public String describe() {
    return storage.describe();
  }

  static String received(long index) {
    return RECEIVED + String.format(Locale.ROOT, "%019d", index) + "-";
  }

  /**
   * Reads one part of a snapshot, to be sent to another member. Use {@link #partReader} to read
   * several parts.
   *
   * @return the bytes from {@code offset} on, at most {@code maxBytes}; none at or beyond the end,
   *     or if the file is gone
   * @throws IOException if it cannot be read
   */
  public byte[] readPart(String name, long offset, int maxBytes) throws IOException {
    return partReader().read(name, offset, maxBytes);
  }

  /** Returns a reader for consecutive parts. */
  public SnapshotPartReader partReader() {
    return new SnapshotPartReader(this);
  }

  /**
   * Verifies a file's length and hash, and opens it. A damaged file is renamed with the suffix
   * {@code .damaged}. The file is streamed, not loaded into memory. The files of a {@link FileList}
   * are verified only as they are read.
   *
   * @throws SnapshotDamagedException if the file is missing or corrupt
   * @throws UnsupportedSnapshotVersionException if the format is newer. The file is left unchanged
   */
  public InputStream openVerified(SnapshotFile file) throws IOException {
    check(file.name());
    if (FileList.isList(file.name())) {
      return pool.open(file);
    }
    String path = path(file.name());
    StorageFile data;
    try {
      data = storage.openForReading(file.name());
    } catch (NoSuchFileException e) {
      throw new SnapshotDamagedException(
          "snapshot file "
              + path
              + " is missing"
              + putAsideText(file.name())
              + "; "
              + NEEDS_READMISSION);
    }
    boolean opened = false;
    try {
      SnapshotTrailer trailer = SnapshotTrailer.read(data, path);
      long length = trailer == null ? data.size() : trailer.contentLength();
      String hash = hash(data, length, path);
      if (length != file.length() || !hash.equals(file.contentHash())) {
        throw damaged(path, length, hash, file);
      }
      SnapshotTrailer checksums = trailer == null ? computeChecksums(data, length, path) : trailer;
      opened = true;
      return new SnapshotInput(data, checksums, path);
    } catch (SnapshotDamagedException damage) {
      putAside(file.name());
      throw new SnapshotDamagedException(damage.getMessage() + "; " + NEEDS_READMISSION);
    } finally {
      if (!opened) {
        data.close();
      }
    }
  }

  private String path(String name) {
    return storage.describe() + "/" + name;
  }

  private String putAsideText(String name) throws IOException {
    return storage.list().contains(name + DAMAGED)
        ? " (it was found damaged before and put aside)"
        : "";
  }

  private void putAside(String name) throws IOException {
    storage.rename(name, name + DAMAGED);
    storage.syncDirectory();
  }

  /** Computes the chunk checksums of a file that has no trailer. */
  private static SnapshotTrailer computeChecksums(StorageFile file, long length, String path)
      throws IOException {
    int[] checksums = new int[(int) ((length + SnapshotTrailer.CHUNK - 1) / SnapshotTrailer.CHUNK)];
    for (int i = 0; i < checksums.length; i++) {
      long from = (long) i * SnapshotTrailer.CHUNK;
      byte[] chunk = new byte[(int) Math.min(SnapshotTrailer.CHUNK, length - from)];
      SnapshotTrailer.readFully(file, from, chunk, chunk.length, path);
      checksums[i] = SnapshotTrailer.crc(chunk, 0, chunk.length);
    }
    return new SnapshotTrailer(length, SnapshotTrailer.CHUNK, checksums);
  }

  static String hash(StorageFile file, long length, String path) throws IOException {
    MessageDigest digest = sha256();
    byte[] buffer = new byte[BUFFER];
    long at = 0;
    while (at < length) {
      int count = (int) Math.min(length - at, buffer.length);
      SnapshotTrailer.readFully(file, at, buffer, count, path);
      digest.update(buffer, 0, count);
      at += count;
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static SnapshotDamagedException damaged(
      String path, long length, String hash, SnapshotFile expected) {
    return new SnapshotDamagedException(
        "snapshot file "
            + path
            + " is damaged: it has "
            + length
            + " bytes and hash "
            + hash
            + ", expected "
            + expected.length()
            + " and "
            + expected.contentHash());
  }

  /**
   * Deletes the snapshots before {@code index}. All later snapshots stay, even if the member has
   * not yet stored a descriptor that refers to them.
   */
  public void deleteBefore(long index) throws IOException {
    deleteBefore(index, 0, Set.of());
  }

  /**
   * Deletes the snapshots before {@code index}, except for a few spares and those that are still
   * needed.
   *
   * @param kept how many of the snapshots before {@code index} to keep as spares, starting with the
   *     newest
   * @param needed the indexes of further snapshots to keep
   */
  public void deleteBefore(long index, int kept, Set<Long> needed) throws IOException {
    String first = name(index, "");
    List<String> others = needed.stream().map(other -> name(other, "")).toList();
    int left = kept;
    for (String name : new TreeSet<>(storage.list()).descendingSet()) {
      if (name.startsWith(RECEIVED) && name.compareTo(received(index)) < 0) {
        storage.delete(name);
      }
      if (name.startsWith(SNAPSHOT) && name.compareTo(first) < 0) {
        // An old FileList is not kept as a spare, because it would retain files that the state
        // machine has deleted.
        if (left > 0 && !name.endsWith(DAMAGED) && !FileList.isList(name)) {
          left--;
        } else if (others.stream().noneMatch(name::startsWith)) {
          storage.deleteGradually(name);
        }
      }
    }
    pool.deleteUnused();
  }

  /**
   * Returns whether the {@link FilePool} still has an outdated file. A file is outdated unless a
   * complete {@link FileList} at or after {@code index} refers to it. Thread-safe.
   */
  public boolean hasFilesOfListsBefore(long index) throws IOException {
    String first = name(index, "");
    return pool.hasFilesOutside(name -> name.startsWith(SNAPSHOT) && name.compareTo(first) >= 0);
  }

  /** Returns the name of a snapshot file. The index is padded, so that names sort by index. */
  static String name(long index, String suffix) {
    return SNAPSHOT + String.format(Locale.ROOT, "%019d", index) + "-" + suffix;
  }

  /** Gives a written and flushed file its final name, durably. */
  SnapshotFile publish(String temporary, long index, long length, String contentHash)
      throws IOException {
    String name = name(index, contentHash.substring(0, 16));
    storage.rename(temporary, name);
    storage.syncDirectory();
    return new SnapshotFile(name, length, contentHash);
  }

  static void check(String name) throws IOException {
    if (!name.startsWith(SNAPSHOT) || name.indexOf('/') >= 0 || name.indexOf('\\') >= 0) {
      throw new SnapshotDamagedException("'" + name + "' is not the name of a snapshot file");
    }
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }
}
