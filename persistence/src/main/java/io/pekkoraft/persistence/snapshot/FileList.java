package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The list at the beginning of a snapshot that consists of files (docs/internals/format.md, "Lists
 * of files"). For a transfer between members, such a snapshot is one range of bytes: this list,
 * followed by the content of each file. The list contains the hash of each file, so the hash of the
 * list covers the whole range.
 */
public final class FileList {

  /**
   * Marks a snapshot that consists of files. Both its content hash and its file name end with this
   * suffix.
   */
  static final String SUFFIX = ".list";

  private static final int VERSION = 1;
  private static final int HASH_BYTES = 32;
  private static final int MAX_BYTES = 256 << 20;
  private static final Pattern NAME = Pattern.compile("[\\w-][\\w.-]{0,199}");

  private final byte[] bytes;
  private final byte[] protocolState;
  private final List<ListedFile> files = new ArrayList<>();
  private final TreeMap<Long, ListedFile> byOffset = new TreeMap<>();
  private final long length;

  private FileList(byte[] bytes) throws IOException {
    this.bytes = bytes;
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    in.skipNBytes(Integer.BYTES);
    int version = in.readInt();
    if (version != VERSION) {
      throw new UnsupportedSnapshotVersionException(
          "with a list of files",
          "format version " + version + ", this library reads up to version " + VERSION);
    }
    protocolState = in.readNBytes(available(in, in.readInt()));
    Set<String> names = new HashSet<>();
    long offset = bytes.length;
    while (in.available() > 0) {
      ListedFile file = readEntry(in);
      if (!NAME.matcher(file.name()).matches() || !names.add(file.name())) {
        throw new IOException(
            "'%s' cannot name a file of a snapshot. Use each name once, with up to 200 letters, digits, dots, hyphens and underscores, and no dot at the beginning"
                .formatted(file.name()));
      }
      files.add(file);
      byOffset.put(offset, file); // replaces an empty file at the same offset
      offset += file.length();
    }
    length = offset;
  }

  private static ListedFile readEntry(DataInputStream in) throws IOException {
    String name = in.readUTF();
    String hash = HexFormat.of().formatHex(in.readNBytes(HASH_BYTES));
    long size = in.readLong();
    int[] checksums =
        new int[available(in, size < 0 ? -1 : Math.floorDiv(size - 1, SnapshotTrailer.CHUNK) + 1)];
    for (int i = 0; i < checksums.length; i++) {
      checksums[i] = in.readInt();
    }
    return new ListedFile(name, hash, new SnapshotTrailer(size, SnapshotTrailer.CHUNK, checksums));
  }

  private static int available(InputStream in, long count) throws IOException {
    if (count < 0 || count > in.available()) {
      throw damaged("a snapshot");
    }
    return (int) count;
  }

  /** Returns whether a content hash or a file name belongs to a snapshot that consists of files. */
  public static boolean isList(String hashOrName) {
    return hashOrName.endsWith(SUFFIX);
  }

  static FileList of(byte[] protocolState, List<ListedFile> files) throws IOException {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(buffer);
    out.writeInt(0);
    out.writeInt(VERSION);
    out.writeInt(protocolState.length);
    out.write(protocolState);
    for (ListedFile file : files) {
      out.writeUTF(file.name());
      out.write(HexFormat.of().parseHex(file.hash()));
      out.writeLong(file.length());
      for (int checksum : file.chunks().checksums()) {
        out.writeInt(checksum);
      }
    }
    if (buffer.size() > MAX_BYTES) {
      throw new IOException(
          "the list of files, with the group's sessions, timers and effects, is larger than 256"
              + " MiB");
    }
    return new FileList(ByteBuffer.wrap(buffer.toByteArray()).putInt(buffer.size()).array());
  }

  /** Returns the size of the list that begins with these bytes. */
  static int sizeOf(byte[] beginning, String source) throws SnapshotDamagedException {
    int size = beginning.length < Integer.BYTES ? 0 : ByteBuffer.wrap(beginning).getInt();
    if (size <= Integer.BYTES || size > MAX_BYTES) {
      throw damaged(source);
    }
    return size;
  }

  /** Reads the list at the beginning of a snapshot, and leaves the stream at the first file. */
  static FileList read(InputStream in, long length, String contentHash, String source)
      throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(in.readNBytes(Integer.BYTES));
    all.write(in.readNBytes(sizeOf(all.toByteArray(), source) - Integer.BYTES));
    FileList list = verified(all.toByteArray(), contentHash, source);
    if (list.length != length) {
      throw damaged(source);
    }
    return list;
  }

  /** Reads a stored list, and verifies it against the hash prefix in its file name. */
  static FileList read(Storage storage, String name) throws IOException {
    String path = storage.describe() + "/" + name;
    try (StorageFile file = storage.openForReading(name)) {
      byte[] all = new byte[(int) Math.min(file.size(), MAX_BYTES)];
      SnapshotTrailer.readFully(file, 0, all, all.length, path);
      return verified(all, name.substring(name.lastIndexOf('-') + 1).replace(SUFFIX, ""), path);
    } catch (NoSuchFileException e) {
      throw new SnapshotDamagedException("snapshot file " + path + " is missing");
    }
  }

  private static FileList verified(byte[] bytes, String hashPrefix, String source)
      throws IOException {
    if (!hashOf(bytes).startsWith(hashPrefix)) {
      throw damaged(source);
    }
    return new FileList(bytes);
  }

  private static SnapshotDamagedException damaged(String source) {
    return new SnapshotDamagedException(
        source + " is damaged: its list of files is not as it was written");
  }

  private static String hashOf(byte[] bytes) {
    return HexFormat.of().formatHex(SnapshotFiles.sha256().digest(bytes)) + SUFFIX;
  }

  String contentHash() {
    return hashOf(bytes);
  }

  /** Returns the end of the list's file name, which is the part after the snapshot's log index. */
  String nameEnding() {
    return contentHash().substring(0, 16) + SUFFIX;
  }

  byte[] bytes() {
    return bytes;
  }

  byte[] protocolState() {
    return protocolState;
  }

  List<ListedFile> files() {
    return files;
  }

  /** Returns the total length of the list and all its files. */
  long length() {
    return length;
  }

  /**
   * Returns the file that contains the offset, together with the offset at which that file starts.
   * Returns null if the offset is within the list itself.
   */
  Map.@Nullable Entry<Long, ListedFile> fileAt(long offset) {
    return byOffset.floorEntry(offset);
  }
}
