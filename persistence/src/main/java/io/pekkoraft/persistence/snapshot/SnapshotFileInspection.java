package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Read-only inspection of a {@link SnapshotFiles} directory that is not in use. */
public final class SnapshotFileInspection {
  private static final Pattern NAME =
      Pattern.compile(
          SnapshotFiles.SNAPSHOT + "([0-8]\\d{18})-([0-9a-f]{16})(?:\\.list)?(\\.damaged)?");

  private SnapshotFileInspection() {}

  /** The kind of a file, derived from its name. */
  public enum Kind {
    SNAPSHOT,
    /** A file that a {@link FileList} names. It is verified together with that list. */
    LISTED,
    /** A file that was found to be damaged, and was renamed. */
    PUT_ASIDE,
    /** A partially written temporary file. */
    UNFINISHED,
    /** A file that this library did not create. */
    FOREIGN
  }

  /**
   * The result of inspecting one file.
   *
   * @param index the snapshot's last included index, taken from the file name
   * @param bytes the size of the file
   * @param length the size of the content; valid only if there is no defect
   * @param contentHash the SHA-256 of the content in hexadecimal; valid only if there is no defect
   * @param defect a description of the problem, or null if none was found. Only files of the kind
   *     {@link Kind#SNAPSHOT} are checked for defects
   * @param offset the file offset of the defect
   * @param newer whether the defect is an unsupported, newer format version
   */
  public record File(
      String name,
      Kind kind,
      long index,
      long bytes,
      long length,
      String contentHash,
      @Nullable String defect,
      long offset,
      boolean newer) {
    File damaged(String what, long at) {
      return new File(name, kind, index, bytes, 0, "", what, at, false);
    }

    File newer(String what) {
      return new File(name, kind, index, bytes, 0, "", what, 0, true);
    }
  }

  /** Returns whether the directory contains any snapshot-related file. */
  public static boolean isApplicable(Storage storage) throws IOException {
    return storage.list().stream().anyMatch(name -> kind(name) != Kind.FOREIGN);
  }

  /** Inspects all files of a directory, in name order. */
  public static List<File> inspect(Storage storage) throws IOException {
    List<File> files = new ArrayList<>();
    for (String name : storage.list()) {
      files.add(inspect(storage, name));
    }
    return files;
  }

  private static Kind kind(String name) {
    if (name.startsWith(SnapshotFiles.TEMPORARY)) {
      return Kind.UNFINISHED;
    }
    if (name.startsWith(ListedFile.PREFIX)) {
      return name.endsWith(SnapshotFiles.DAMAGED) ? Kind.PUT_ASIDE : Kind.LISTED;
    }
    Matcher matcher = NAME.matcher(name);
    if (!matcher.matches()) {
      return Kind.FOREIGN;
    }
    return matcher.group(3) == null ? Kind.SNAPSHOT : Kind.PUT_ASIDE;
  }

  /** Inspects one file. A snapshot is read completely. */
  public static File inspect(Storage storage, String name) throws IOException {
    Kind kind = kind(name);
    try (StorageFile data = storage.openForReading(name)) {
      Matcher matcher = NAME.matcher(name);
      long index = matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
      File file = new File(name, kind, index, data.size(), 0, "", null, 0, false);
      if (kind == Kind.SNAPSHOT && FileList.isList(name)) {
        return verifyList(storage, file);
      }
      return kind == Kind.SNAPSHOT ? verify(data, file, matcher.group(2)) : file;
    }
  }

  private static File verify(StorageFile data, File file, String hashInName) throws IOException {
    SnapshotTrailer trailer;
    try {
      trailer = SnapshotTrailer.read(data, file.name());
    } catch (SnapshotDamagedException damage) {
      return file.damaged("the checksum trailer is corrupt", file.bytes());
    } catch (UnsupportedSnapshotVersionException newer) {
      return file.newer(String.valueOf(newer.getMessage()));
    }
    long length = trailer == null ? file.bytes() : trailer.contentLength();
    MessageDigest digest = SnapshotFiles.sha256();
    for (int i = 0; trailer != null && i < trailer.checksums().length; i++) {
      try {
        digest.update(trailer.readChunk(data, i, file.name(), new byte[0]));
      } catch (SnapshotDamagedException damage) {
        long at = (long) i * trailer.chunkSize();
        long end = Math.min(at + trailer.chunkSize(), length);
        return file.damaged("its bytes " + at + " to " + end + " are not as written", at);
      }
    }
    String hash =
        trailer == null
            ? SnapshotFiles.hash(data, length, file.name())
            : HexFormat.of().formatHex(digest.digest());
    if (!hash.startsWith(hashInName)) {
      return trailer == null
          ? file.damaged(
              "it has no checksum trailer and does not match the hash in its name, so it was"
                  + " truncated or modified",
              0)
          : file.damaged("it is intact, but its name does not match its content", 0);
    }
    return new File(
        file.name(), file.kind(), file.index(), file.bytes(), length, hash, null, 0, false);
  }

  private static File verifyList(Storage storage, File file) throws IOException {
    try {
      FileList list = FileList.read(storage, file.name());
      for (ListedFile listed : list.files()) {
        if (!listed.isIn(storage, listed.storedName())) {
          return file.damaged("its file " + listed.storedName() + " is missing or damaged", 0);
        }
      }
      return new File(
          file.name(),
          file.kind(),
          file.index(),
          file.bytes(),
          list.length(),
          list.contentHash(),
          null,
          0,
          false);
    } catch (SnapshotDamagedException damage) {
      return file.damaged("its list of files is not as written", 0);
    } catch (UnsupportedSnapshotVersionException newer) {
      return file.newer(String.valueOf(newer.getMessage()));
    }
  }

  /** Returns the names of all files that a snapshot needs, ending with the snapshot file itself. */
  public static List<String> filesOf(Path directory, String snapshot) throws IOException {
    if (!FileList.isList(snapshot)) {
      return List.of(snapshot);
    }
    try (Storage storage = DirectoryStorage.openExisting(directory)) {
      Stream<String> listed =
          FileList.read(storage, snapshot).files().stream().map(ListedFile::storedName);
      return Stream.concat(listed.distinct(), Stream.of(snapshot)).toList();
    }
  }
}
