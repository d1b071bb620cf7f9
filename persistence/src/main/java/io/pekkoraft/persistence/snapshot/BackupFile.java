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
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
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
    return new SequenceInputStream(new ByteArrayInputStream(header.toBytes()), state);
  }

  /**
   * Writes a backup to a file that does not exist yet, and reads it again. Blocks. Of two that are
   * written to one name at once the earlier one fails.
   *
   * @param backup the bytes; not closed
   * @throws IOException if they are no whole backup, or cannot be written; there is no file then
   */
  public static BackupHeader save(InputStream backup, Path file) throws IOException {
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
    // For its owner alone, and under a name that no other writer has.
    Path unfinished = Files.createTempFile(directory, name + ".", UNFINISHED);
    BackupHeader header;
    try {
      write(backup, unfinished);
      header = verify(unfinished, file.toString());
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
      Files.deleteIfExists(unfinished);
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
    Pattern unfinished = Pattern.compile(names + "(\\.\\d+)?" + Pattern.quote(UNFINISHED));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (unfinished.matcher(String.valueOf(file.getFileName())).matches()) {
          Files.deleteIfExists(file);
        }
      }
    } catch (AccessDeniedException onlyToWrite) {
      // They stay, and are in nobody's way.
    }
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

  /** What a file says of itself; its state is not read. */
  public static BackupHeader header(Path file) throws IOException {
    try (InputStream in = open(file)) {
      return BackupHeader.read(in, file.toString());
    }
  }

  /** Opens the state that a file holds, which is not verified by that. */
  public static InputStream openState(Path file) throws IOException {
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
