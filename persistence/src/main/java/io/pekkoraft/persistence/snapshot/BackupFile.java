package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes backup files of a group's state ({@code docs/internals/format.md}, "Backups"). A
 * backup gets its final name only when it is complete and durable, and is used only if it is
 * intact.
 */
public final class BackupFile {
  /** The suffix of a backup that is being written. */
  private static final String UNFINISHED = ".part";

  private static final int BUFFER = 256 << 10;

  private BackupFile() {}

  /** Returns a stream of the header followed by the state. Closing it also closes {@code state}. */
  public static InputStream of(BackupHeader header, InputStream state) {
    ByteArrayInputStream text = new ByteArrayInputStream(header.toBytes());
    return new SequenceInputStream(text, state) {
      @Override
      public long skip(long count) throws IOException {
        // The inherited method skips by reading, so it would read even the files that an
        // incremental backup does not need to copy.
        return text.available() > 0 ? text.skip(count) : state.skip(count);
      }
    };
  }

  /**
   * Writes a backup to a new file, and verifies it. Blocks. If two calls write to the same name
   * concurrently, the earlier call fails.
   *
   * @param backup the content, which the caller closes
   * @throws IOException if the backup is incomplete or cannot be written. No file is left behind
   */
  public static BackupHeader save(InputStream backup, Path file) throws IOException {
    return publish(
        file,
        unfinished -> {
          write(backup, unfinished);
          return verify(unfinished, file.toString());
        });
  }

  /**
   * Like {@link #save}, but if the state consists of several files, it is saved as an {@link
   * IncrementalBackup}.
   */
  public static BackupHeader saveIncrementally(InputStream backup, Path file) throws IOException {
    BackupHeader header = BackupHeader.read(backup, file.toString());
    if (!header.hasList()) {
      return save(of(header, backup), file);
    }
    FileList list = header.readList(backup, file.toString());
    return publish(
        file,
        unfinished -> {
          write(of(header, new ByteArrayInputStream(list.bytes())), unfinished);
          IncrementalBackup.writeFiles(list, backup, file.toAbsolutePath());
          return header;
        });
  }

  private interface Content {
    BackupHeader writeTo(Path unfinished) throws IOException;
  }

  private static BackupHeader publish(Path file, Content content) throws IOException {
    Path target = file.toAbsolutePath();
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " exists already");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    if (!Files.isDirectory(directory)) {
      throw new IOException("there is no directory " + directory);
    }
    String name = String.valueOf(target.getFileName());
    deleteUnfinished(directory, Pattern.quote(name));
    if (Files.exists(IncrementalBackup.directoryOf(target))) {
      throw new IOException(IncrementalBackup.directoryOf(file) + " exists already");
    }
    // A temporary file has owner-only permissions and a unique name.
    Path unfinished = Files.createTempFile(directory, name + ".", UNFINISHED);
    BackupHeader header;
    try {
      header = content.writeTo(unfinished);
      Files.move(unfinished, target);
    } catch (FileAlreadyExistsException meanwhile) {
      throw new IOException(file + " exists already", meanwhile);
    } catch (IOException failed) {
      if (Files.notExists(unfinished)) {
        throw new IOException(
            unfinished + " was deleted, perhaps by another backup to " + file, failed);
      }
      throw failed;
    } finally {
      discard(unfinished, target);
    }
    DirectoryStorage.sync(directory);
    return header;
  }

  private static void write(InputStream backup, Path file) throws IOException {
    try (OutputStream out = BackupOutput.overwrite(file)) {
      byte[] piece = new byte[BUFFER];
      for (int count; (count = backup.readNBytes(piece, 0, piece.length)) > 0; ) {
        out.write(piece, 0, count);
      }
    }
  }

  /**
   * Deletes the unfinished backup files that a terminated process has left behind.
   *
   * @param names a regular expression for the names of the backups
   */
  public static void deleteUnfinished(Path directory, String names) throws IOException {
    Pattern unfinished = Pattern.compile("(" + names + ")(\\.\\d+)?" + Pattern.quote(UNFINISHED));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Matcher name = unfinished.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          try {
            discard(file, directory.resolve(name.group(1)));
          } catch (DirectoryNotEmptyException foreignFiles) {
            // The directory of this incremental backup holds files of another program. They are
            // left alone, and must not prevent the next backup.
          }
        }
      }
    } catch (AccessDeniedException writeOnlyDirectory) {
      // The leftover files cannot be listed, but do no harm.
    }
  }

  /**
   * Returns true if the backup is incremental and its file system has no hard links, so that
   * backups cannot share files.
   */
  public static boolean lacksHardLinks(Path backup) {
    Path files = IncrementalBackup.directoryOf(backup);
    Path probe = files.resolve(ListedFile.PREFIX + "probe");
    try {
      Files.delete(Files.createLink(probe, backup));
      return false;
    } catch (IOException | UnsupportedOperationException impossible) {
      return Files.isDirectory(files);
    }
  }

  /** Deletes a backup, with its directory if it is incremental. */
  public static void delete(Path backup) throws IOException {
    discard(backup, backup);
  }

  /**
   * Deletes the finished or unfinished file of a backup. The file of an incremental backup is
   * renamed first. The renaming prevents a concurrent writer from finishing the backup, and lets
   * {@link #deleteUnfinished} complete the deletion after a crash.
   */
  private static void discard(Path file, Path backup) throws IOException {
    if (!Files.exists(IncrementalBackup.directoryOf(backup))) {
      Files.deleteIfExists(file);
      return;
    }
    Path marker = backup.resolveSibling(backup.getFileName() + UNFINISHED);
    try {
      Files.move(file, marker, StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException finishedOrDeleted) {
      return;
    }
    IncrementalBackup.deleteOrphanedFiles(backup);
    Files.deleteIfExists(marker);
  }

  /**
   * Verifies the whole file, and returns its header. Blocks.
   *
   * @throws SnapshotDamagedException if the file is not an intact backup
   */
  public static BackupHeader verify(Path file) throws IOException {
    return verify(file, file.toString());
  }

  private static BackupHeader verify(Path file, String name) throws IOException {
    try (InputStream in = open(file)) {
      BackupHeader header = BackupHeader.read(in, name);
      if (header.hasList()) {
        verifyListed(header, file, name);
        return header;
      }
      MessageDigest digest = SnapshotFiles.sha256();
      long length = in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      if (length < header.length()) {
        throw new SnapshotDamagedException(
            "%s is cut off: it has %d of %d bytes".formatted(name, length, header.length()));
      }
      if (length > header.length()
          || !HexFormat.of().formatHex(digest.digest()).equals(header.contentHash())) {
        throw new SnapshotDamagedException(
            name + " is damaged: its state is not as it was written");
      }
      return header;
    }
  }

  private static void verifyListed(BackupHeader header, Path file, String name) throws IOException {
    try (InputStream state = openState(file)) {
      for (ListedFile listed : header.readList(state, name).files()) {
        if (!listed.isNextIn(state)) {
          throw new SnapshotDamagedException(
              name
                  + " is cut off or damaged: its file "
                  + listed.name()
                  + " is not as it was written");
        }
      }
      if (state.read() >= 0) {
        throw new SnapshotDamagedException(name + " is damaged: it has bytes after its last file");
      }
    }
  }

  /** Reads only the header of a backup. */
  public static BackupHeader header(Path file) throws IOException {
    try (InputStream in = open(file)) {
      return BackupHeader.read(in, file.toString());
    }
  }

  /** Opens the state in a backup, without verifying it. */
  public static InputStream openState(Path file) throws IOException {
    try (InputStream in = open(file)) {
      BackupHeader header = BackupHeader.read(in, file.toString());
      if (header.hasList()) {
        FileList list = header.readList(in, file.toString());
        if (in.read() < 0 && list.length() > list.bytes().length) {
          return IncrementalBackup.open(list, file);
        }
      }
    }
    return openAfterHeader(file);
  }

  /**
   * Opens a stream that begins with the protocol's state (sessions, timers and effects), if the
   * backup has any.
   */
  public static InputStream openProtocolState(Path file) throws IOException {
    try (InputStream in = open(file)) {
      BackupHeader header = BackupHeader.read(in, file.toString());
      return header.hasList()
          ? new ByteArrayInputStream(header.readList(in, file.toString()).protocolState())
          : openAfterHeader(file);
    }
  }

  private static InputStream openAfterHeader(Path file) throws IOException {
    InputStream in = open(file);
    boolean opened = false;
    try {
      BackupHeader.read(in, file.toString());
      opened = true;
      return in;
    } finally {
      if (!opened) {
        in.close();
      }
    }
  }

  private static InputStream open(Path file) throws IOException {
    try {
      return new BufferedInputStream(Files.newInputStream(file), BUFFER);
    } catch (NoSuchFileException missing) {
      throw new IOException("there is no file " + file, missing);
    }
  }
}
