package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * An entry of a {@link FileList}.
 *
 * @param name the state machine's name for the file
 * @param hash the SHA-256 of the file's content, in hexadecimal
 * @param chunks the length of the file, and the checksum of each of its chunks
 */
record ListedFile(String name, String hash, SnapshotTrailer chunks) {

  static final String PREFIX = "file-";

  /**
   * Creates an entry by reading a stream to its end. The bytes are also written to {@code copy}.
   */
  static ListedFile of(String name, InputStream in, OutputStream copy) throws IOException {
    MessageDigest digest = SnapshotFiles.sha256();
    IntStream.Builder checksums = IntStream.builder();
    byte[] chunk = new byte[SnapshotTrailer.CHUNK];
    long length = 0;
    for (int count; (count = in.readNBytes(chunk, 0, chunk.length)) > 0; length += count) {
      digest.update(chunk, 0, count);
      checksums.add(SnapshotTrailer.crc(chunk, 0, count));
      copy.write(chunk, 0, count);
    }
    return new ListedFile(
        name,
        HexFormat.of().formatHex(digest.digest()),
        new SnapshotTrailer(length, SnapshotTrailer.CHUNK, checksums.build().toArray()));
  }

  long length() {
    return chunks.contentLength();
  }

  /** Returns the name on disk. Files with equal content have the same name. */
  String storedName() {
    return PREFIX + hash;
  }

  /** Opens a stream that verifies each chunk before it returns any of its bytes. */
  InputStream open(Storage storage, String stored) throws IOException {
    return new SnapshotInput(openRaw(storage, stored), chunks, storage.describe() + "/" + stored);
  }

  /** Opens the file, and checks only its length. */
  StorageFile openRaw(Storage storage, String stored) throws IOException {
    String path = storage.describe() + "/" + stored;
    try {
      StorageFile data = storage.openForReading(stored);
      if (data.size() == length()) {
        return data;
      }
      data.close();
      throw new SnapshotDamagedException(
          "snapshot file " + path + " is damaged: it should have " + length() + " bytes");
    } catch (NoSuchFileException e) {
      throw new SnapshotDamagedException("snapshot file " + path + " is missing");
    }
  }

  /** Returns whether a file exists and has exactly this content. Reads all of it. */
  boolean isIn(Storage storage, String stored) throws IOException {
    try (InputStream in = open(storage, stored)) {
      return isNextIn(in);
    } catch (SnapshotDamagedException other) {
      return false;
    }
  }

  /**
   * Like {@link #isIn}, but returns false after a read error, because the caller can then write the
   * file again.
   */
  boolean isReusableIn(Storage storage) {
    try {
      return isIn(storage, storedName());
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Reads {@link #length} bytes, and returns whether they match this entry's hash. */
  boolean isNextIn(InputStream in) throws IOException {
    MessageDigest digest = SnapshotFiles.sha256();
    copy(in, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest()).equals(hash);
  }

  /** Copies {@link #length} bytes, or fewer if the stream ends. */
  void copy(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[(int) Math.min(length(), SnapshotTrailer.CHUNK)];
    long left = length();
    for (int count;
        (count = in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length))) > 0;
        left -= count) {
      out.write(buffer, 0, count);
    }
  }
}
