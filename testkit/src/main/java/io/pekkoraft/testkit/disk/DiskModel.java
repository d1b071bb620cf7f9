package io.pekkoraft.testkit.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Models which data on a disk survives a power loss. It guarantees no more than POSIX does: any
 * subset of the unflushed sectors and directory entries may survive. The caller identifies files by
 * numbers of its choice. This class is not thread-safe.
 */
public final class DiskModel {
  /** The number of bytes that a disk writes atomically. */
  public static final int SECTOR = 512;

  private final Map<Integer, File> files = new HashMap<>();
  private final Map<String, File> names = new TreeMap<>();
  private final List<Piece> pending = new ArrayList<>();

  /** A file's contents, independent of its name, like an inode. */
  private static final class File {
    private byte[] durable;

    File(byte[] durable) {
      this.durable = durable;
    }

    void write(SectorWrite write) {
      int end = write.position() + write.bytes().length;
      if (end > durable.length) {
        durable = Arrays.copyOf(durable, end);
      }
      System.arraycopy(write.bytes(), 0, durable, write.position(), write.bytes().length);
    }
  }

  /** An unflushed change that reaches the disk completely or not at all. */
  private interface Piece {
    void applyTo(Image image);
  }

  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are never used
  private record SectorWrite(File file, int position, byte[] bytes) implements Piece {
    @Override
    public void applyTo(Image image) {
      byte[] target = image.extended(file, position + bytes.length);
      System.arraycopy(bytes, 0, target, position, bytes.length);
    }
  }

  private record Entry(String name, File file) implements Piece {
    @Override
    public void applyTo(Image image) {
      image.names.put(name, file);
    }
  }

  private record NoEntry(String name) implements Piece {
    @Override
    public void applyTo(Image image) {
      image.names.remove(name);
    }
  }

  private record Renamed(String from, String to, File file) implements Piece {
    @Override
    public void applyTo(Image image) {
      image.names.remove(from);
      image.names.put(to, file);
    }
  }

  /** Builds one possible state of the disk after a power loss. */
  private static final class Image {
    private final Map<String, File> names;
    private final Map<File, byte[]> contents = new HashMap<>();

    Image(Map<String, File> names) {
      this.names = new TreeMap<>(names);
    }

    byte[] extended(File file, int length) {
      byte[] bytes = contents.getOrDefault(file, file.durable);
      boolean own = contents.containsKey(file);
      if (bytes.length < length || !own) {
        bytes = Arrays.copyOf(bytes, Math.max(bytes.length, length));
        contents.put(file, bytes);
      }
      return bytes;
    }

    Map<String, byte[]> files() {
      Map<String, byte[]> files = new LinkedHashMap<>();
      names.forEach((name, file) -> {
        byte[] own = contents.get(file);
        files.put(name, own == null ? file.durable.clone() : own);
      });
      return files;
    }
  }

  /**
   * Creates a disk on which the given files are durable. The files get the ids 0, 1, 2 and so on,
   * in the order of their names.
   */
  public static DiskModel of(Map<String, byte[]> files) {
    DiskModel disk = new DiskModel();
    new TreeMap<>(files)
        .forEach((name, bytes) -> {
          File file = new File(bytes.clone());
          disk.files.put(disk.files.size(), file);
          disk.names.put(name, file);
        });
    return disk;
  }

  private File file(int id) {
    return Objects.requireNonNull(files.get(id));
  }

  public void create(int id, String name) {
    File file = new File(new byte[0]);
    files.put(id, file);
    pending.add(new Entry(name, file));
  }

  public void write(int id, int position, byte[] bytes) {
    for (int from = 0; from < bytes.length; ) {
      // Split at the disk's sector boundaries, even if the write is not aligned.
      int to = Math.min(bytes.length, from + SECTOR - (position + from) % SECTOR);
      byte[] piece = Arrays.copyOfRange(bytes, from, to);
      pending.add(new SectorWrite(file(id), position + from, piece));
      from = to;
    }
  }

  public void flush(int id) {
    File file = file(id);
    pending.removeIf(piece -> {
      boolean flushed = piece instanceof SectorWrite write && write.file() == file;
      if (flushed) {
        file.write((SectorWrite) piece);
      }
      return flushed;
    });
  }

  /** Discards the unflushed writes to a file. */
  public void forget(int id) {
    File file = file(id);
    pending.removeIf(piece -> piece instanceof SectorWrite write && write.file() == file);
  }

  public void rename(int id, String from, String to) {
    pending.add(new Renamed(from, to, file(id)));
  }

  public void delete(String name) {
    pending.add(new NoEntry(name));
  }

  public void syncDirectory() {
    Image image = new Image(names);
    pending.removeIf(piece -> {
      boolean entry = !(piece instanceof SectorWrite);
      if (entry) {
        piece.applyTo(image);
      }
      return entry;
    });
    names.clear();
    names.putAll(image.names);
  }

  /** Returns the number of unflushed changes. */
  public int pendingPieces() {
    return pending.size();
  }

  /** Returns the files as they would be if only the unflushed changes in {@code kept} survived. */
  public Map<String, byte[]> image(BitSet kept) {
    Image image = new Image(names);
    kept.stream().forEach(i -> pending.get(i).applyTo(image));
    return image.files();
  }

  /**
   * Returns the files as they would be if all changes to their names and lengths survived, but all
   * unflushed data were lost.
   */
  public Map<String, byte[]> imageOfLengths() {
    Image image = new Image(names);
    for (Piece piece : pending) {
      if (piece instanceof SectorWrite write) {
        image.extended(write.file(), write.position() + write.bytes().length);
      } else {
        piece.applyTo(image);
      }
    }
    return image.files();
  }
}
