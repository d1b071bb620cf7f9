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
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Backups of a group's state, as files ({@code docs/format.md}, "Backups"). One has its name only
 * when it is whole and durable, and is used only if all of it is as it was written.
 */
public final class BackupFile {
  /** Ends the name of a backup while it is written. */
  public static final String UNFINISHED = ".part";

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
   * Writes a backup to a file that does not exist yet, and reads it again. Blocks.
   *
   * @param backup the bytes; not closed
   * @throws IOException if they are no whole backup, or cannot be written; there is no file then
   */
  public static BackupHeader save(InputStream backup, Path file) throws IOException {
    Path target = file.toAbsolutePath();
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " exists already");
    }
    Path unfinished = target.resolveSibling(target.getFileName() + UNFINISHED);
    Files.deleteIfExists(unfinished);
    try {
      DirectoryStorage.createOwnerOnly(unfinished);
      try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
          OutputStream out = Channels.newOutputStream(channel)) {
        byte[] piece = new byte[SnapshotWriter.MOST_UNFLUSHED];
        for (int count; (count = backup.readNBytes(piece, 0, piece.length)) > 0; ) {
          out.write(piece, 0, count);
          channel.force(false);
        }
        channel.force(true);
      }
      BackupHeader header = verify(unfinished, file.toString());
      Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
      DirectoryStorage.sync(Objects.requireNonNull(target.getParent()));
      return header;
    } catch (NoSuchFileException noDirectory) {
      throw new IOException("there is no directory " + target.getParent(), noDirectory);
    } finally {
      Files.deleteIfExists(unfinished);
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
