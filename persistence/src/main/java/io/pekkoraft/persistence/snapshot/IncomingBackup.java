package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup whose bytes are fetched part by part. If the state consists of several files,
 * this class asks only for the files that no earlier backup has, and creates hard links to the
 * others. The backup has its final name from the start, so the caller must not mark the enclosing
 * directory as valid until the backup is complete. All methods block.
 */
public final class IncomingBackup implements Closeable {
  public static final int PART_BYTES = 512 << 10;

  /** The byte range that is needed next. Offsets never decrease. */
  public record Wanted(long offset, int length) {}

  private final Path file;
  private final String name;
  private final List<Path> earlier;
  private final DirectoryStorage directory;
  private final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
  private final Deque<ListedFile> files = new ArrayDeque<>();
  private final Set<String> stored = new HashSet<>();
  private @Nullable BackupHeader header;
  private @Nullable DirectoryStorage listed;
  private OutputStream out = OutputStream.nullOutputStream();
  private long offset;
  private long end = BackupHeader.MAX_BYTES + Integer.BYTES;
  private int headerBytes;
  private boolean isComplete;

  /**
   * @param file must not exist
   * @param earlier backups whose files can be linked; they need not exist or be intact
   */
  public IncomingBackup(Path file, List<Path> earlier) throws IOException {
    this.file = file.toAbsolutePath();
    this.name = String.valueOf(file.getFileName());
    this.earlier = earlier.stream().map(IncrementalBackup::directoryOf).toList();
    if (Files.exists(file)) {
      throw new IOException(file + " exists already");
    }
    this.directory =
        DirectoryStorage.openExistingForRepair(Objects.requireNonNull(this.file.getParent()));
  }

  /** Makes a verified copy of a backup, with links to its files where that is possible. */
  public static BackupHeader copy(Path from, Path to) throws IOException {
    try (IncomingBackup copy = new IncomingBackup(to, List.of(from));
        OutgoingBackup in =
            new OutgoingBackup(
                BackupFile.of(BackupFile.header(from), BackupFile.openState(from)))) {
      for (Wanted next; (next = copy.next()) != null; ) {
        copy.add(in.read(next.offset(), next.length()));
      }
      return copy.header();
    }
  }

  /** Returns the next range to fetch, or null when the backup is complete, verified and durable. */
  public @Nullable Wanted next() {
    return offset < end ? new Wanted(offset, (int) Math.min(PART_BYTES, end - offset)) : null;
  }

  /** Returns the header, which is available after the first part has been added. */
  public BackupHeader header() {
    return Objects.requireNonNull(header);
  }

  /** Returns how many bytes are stored or linked. */
  public long position() {
    return offset;
  }

  /**
   * Adds the bytes of the range that {@link #next} returned. Only the last part of the backup may
   * be shorter than that range.
   */
  public void add(byte[] part) throws IOException {
    if (part.length == 0) {
      throw new SnapshotDamagedException(name + " is cut off after " + offset + " bytes");
    }
    if (header == null) {
      InputStream in = new ByteArrayInputStream(part);
      header = BackupHeader.read(in, name);
      headerBytes = part.length - in.available();
      end =
          headerBytes
              + (header.hasList()
                  ? FileList.sizeOf(in.readNBytes(Integer.BYTES), name)
                  : header.length());
      create(directory, name);
    }
    int count = (int) Math.min(part.length, end - offset);
    out.write(part, 0, count);
    offset += count;
    if (header.hasList() && listed == null) {
      beginning.write(part, 0, count);
    }
    if (offset == end) {
      finishFile();
      nextFile();
    }
  }

  private void create(DirectoryStorage in, String file) throws IOException {
    out = BackupOutput.create(in.pathOf(file));
  }

  private void finishFile() throws IOException {
    out.close();
    if (listed != null) {
      ListedFile copy = files.remove();
      if (!copy.isIn(listed, copy.storedName())) {
        throw new SnapshotDamagedException(
            "the copy of " + copy.name() + " in " + listed.describe() + " is damaged");
      }
    } else if (header().hasList()) {
      InputStream in = new ByteArrayInputStream(beginning.toByteArray());
      in.skipNBytes(headerBytes);
      files.addAll(header().readList(in, name).files());
      DirectoryStorage.createDirectory(IncrementalBackup.directoryOf(file));
      listed = DirectoryStorage.openExistingForRepair(IncrementalBackup.directoryOf(file));
    } else {
      BackupFile.verify(file);
    }
  }

  /** Advances to the next file that has to be fetched. */
  private void nextFile() throws IOException {
    DirectoryStorage into = listed;
    while (into != null && !files.isEmpty()) {
      ListedFile next = files.element();
      end = offset + next.length();
      if (!stored.add(next.hash()) || IncrementalBackup.link(next, earlier, into)) {
        files.remove();
        offset = end;
      } else {
        create(into, next.storedName());
        if (offset < end) {
          return;
        }
        finishFile();
      }
    }
    if (into != null) {
      into.syncDirectory();
    }
    directory.syncDirectory();
    isComplete = true;
  }

  /** Deletes what was written, unless the backup is complete. */
  @Override
  public void close() throws IOException {
    try {
      out.close();
    } finally {
      if (listed != null) {
        listed.close();
      }
      directory.close();
      if (!isComplete) {
        BackupFile.delete(file);
      }
    }
  }
}
