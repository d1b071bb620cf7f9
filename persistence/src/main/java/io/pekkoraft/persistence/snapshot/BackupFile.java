package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Backups of a group's state, as files ({@code docs/format.md}, "Backups"). One has its name only
 * when it is whole and durable, and is used only if all of it is as it was written.
 */
public final class BackupFile {
  /** Ends the name of a backup while it is written. */
  private static final String UNFINISHED = ".part";

  private static final int BUFFER = 256 << 10;

  private BackupFile() {}

  /**
   * The bytes of a backup.
   *
   * @param state of which {@code header} tells; closed with what is returned
   */
  public static InputStream of(BackupHeader header, InputStream state) {
    ByteArrayInputStream text = new ByteArrayInputStream(header.toBytes());
    return new SequenceInputStream(text, state) {
      @Override
      public long skip(long count) throws IOException {
        // The inherited method would read the files that an incremental backup skips.
        return text.available() > 0 ? text.skip(count) : state.skip(count);
      }
    };
  }

  /**
   * Writes a backup to a file that does not exist yet, and reads it again. Blocks. Of two that are
   * written to one name at once the earlier one fails.
   *
   * @param backup the bytes; not closed
   * @throws IOException if they are no whole backup, or cannot be written; there is no file then
   */
  public static BackupHeader save(InputStream backup, Path file) throws IOException {
    return publish(
        file,
        unfinished -> {
          write(backup, unfinished);
          return verify(unfinished, file.toString());
        });
  }

  /** Like {@link #save}, but a list of files becomes an {@link IncrementalBackup}. */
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
    // For its owner alone, and under a name that no other writer has.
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
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        OutputStream out = Channels.newOutputStream(channel)) {
      byte[] piece = new byte[SnapshotWriter.MOST_UNFLUSHED];
      for (int count; (count = backup.readNBytes(piece, 0, piece.length)) > 0; ) {
        out.write(piece, 0, count);
        channel.force(false);
      }
      channel.force(true);
    }
  }

  /**
   * Deletes the unfinished files of some backups, as the end of a process leaves them.
   *
   * @param names of the backups, as a regular expression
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
            // Another program's files stay, and must not prevent the next backup.
          }
        }
      }
    } catch (AccessDeniedException onlyToWrite) {
      // They stay, and are in nobody's way.
    }
  }

  /** Deletes a backup, with its directory if it is incremental. */
  public static void delete(Path backup) throws IOException {
    discard(backup, backup);
  }

  /**
   * Deletes the finished or unfinished file of a backup. The file is renamed first, so that its
   * writer cannot finish it any more, and so that {@link #deleteUnfinished} continues after a
   * crash.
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
   * Reads all of a file. Blocks.
   *
   * @throws SnapshotDamagedException if it is no backup, or not all of it is as it was written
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
      byte[] buffer = new byte[BUFFER];
      long length = 0;
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
        length += count;
      }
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

  /** What a file says of itself; its state is not read. */
  public static BackupHeader header(Path file) throws IOException {
    try (InputStream in = open(file)) {
      return BackupHeader.read(in, file.toString());
    }
  }

  /** Opens the state that a file holds, which is not verified by that. */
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

  /** Opens a stream that begins with what the protocol keeps beside the state, if there is any. */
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
