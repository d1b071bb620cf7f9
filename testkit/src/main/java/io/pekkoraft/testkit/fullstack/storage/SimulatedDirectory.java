package io.pekkoraft.testkit.fullstack.storage;

import io.pekkoraft.persistence.file.FallibleStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.testkit.disk.DiskModel;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A directory with two views: the files that the operating system shows, and the files that are
 * durable. Only the first view includes the unflushed changes.
 */
public final class SimulatedDirectory {
  /** The kinds of calls that modify the directory or its files. */
  public enum Call {
    CREATE,
    WRITE,
    FLUSH,
    RENAME,
    DELETE,
    SYNC_DIRECTORY
  }

  /**
   * Intercepts every modifying call, to inject faults. An exception that the guard throws reaches
   * the code that made the call.
   */
  @FunctionalInterface
  public interface Guard {
    /** Performs every call unchanged. */
    Guard NONE = (call, file, change) -> change.happen();

    /**
     * @param change the effect of the call, which the guard may apply or omit
     */
    void call(Call call, String file, Change change) throws IOException;

    /** Called before a call that changes nothing, such as opening a file. */
    default void access() throws IOException {}

    /** Called before an open file is read. */
    default void read(String file, long position) throws IOException {}

    default long usableBytes() {
      return Long.MAX_VALUE;
    }

    /** Called when the directory is closed. */
    default void closed() {}
  }

  /** The effect of a call. */
  public interface Change {
    void happen() throws IOException;

    /** Makes a flush fail, so that its data never becomes durable. */
    default void fail() {}

    /** Returns the number of bytes by which the files grow. */
    default long growth() {
      return 0;
    }

    /**
     * Returns the number of bytes that the call writes, including those that overwrite existing
     * data.
     */
    default long written() {
      return 0;
    }

    /** Writes only as many whole sectors as fit into {@code bytes}. */
    default void happenWithin(long bytes) {}
  }

  private static final class Content {
    private final int id;
    private byte[] bytes;

    Content(int id, byte[] bytes) {
      this.id = id;
      this.bytes = bytes;
    }
  }

  private final Map<String, Content> files = new TreeMap<>();
  private DiskModel disk = DiskModel.of(Map.of());
  private int nextId;

  /** A directory with files that are all durable. */
  public static SimulatedDirectory of(Map<String, byte[]> durable) {
    SimulatedDirectory directory = new SimulatedDirectory();
    directory.become(durable);
    return directory;
  }

  private void become(Map<String, byte[]> durable) {
    files.clear();
    nextId = 0;
    disk = DiskModel.of(durable);
    new TreeMap<>(durable)
        .forEach((name, bytes) -> files.put(name, new Content(nextId++, bytes.clone())));
  }

  /** Returns the files that are certain to survive a power loss now. */
  public Map<String, byte[]> durable() {
    return disk.image(new BitSet());
  }

  /** Returns whether a file exists, or could reappear after a power loss. */
  public boolean holdsAnything() {
    return !files.isEmpty() || !durable().isEmpty();
  }

  /**
   * Simulates a power loss.
   *
   * @param loses whether unflushed changes may be lost
   * @return two counts: the unflushed changes that were lost, and those that survived
   */
  public int[] losePower(SplittableRandom random, boolean loses) {
    int pieces = disk.pendingPieces();
    BitSet kept = new BitSet(pieces);
    int kind = loses ? random.nextInt(4) : 1;
    int torn = pieces == 0 ? 0 : random.nextInt(pieces + 1);
    for (int i = 0; i < pieces; i++) {
      boolean there =
          switch (kind) {
            case 0 -> false;
            case 1 -> true;
            case 2 -> i < torn;
            default -> random.nextBoolean();
          };
      kept.set(i, there);
    }
    become(disk.image(kept));
    return new int[] {pieces - kept.cardinality(), kept.cardinality()};
  }

  /** Makes all changes durable. The directory must not be open. */
  public void settle() {
    BitSet all = new BitSet();
    all.set(0, disk.pendingPieces());
    become(disk.image(all));
  }

  /** Corrupts a file. The directory must not be open. */
  public void spoil(String name, Consumer<byte[]> change) {
    Map<String, byte[]> spoiled = durable();
    change.accept(Objects.requireNonNull(spoiled.get(name)));
    become(spoiled);
  }

  /**
   * Removes a file. The directory must not be open.
   *
   * @return false if there was no such file
   */
  public boolean lose(String name) {
    Map<String, byte[]> left = new TreeMap<>(durable());
    boolean was = left.remove(name) != null;
    become(left);
    return was;
  }

  /** Removes all files. The directory must not be open. */
  public void wipe() {
    become(Map.of());
  }

  /** Opens the directory. All changes pass through the guard. */
  public Storage opened(String path, Guard guard) {
    return new Handle(path, guard);
  }

  private final class Handle implements FallibleStorage {
    private final String path;
    private final Guard guard;

    Handle(String path, Guard guard) {
      this.path = path;
      this.guard = guard;
    }

    @Override
    public void access() throws IOException {
      guard.access();
    }

    @Override
    public List<String> list() throws IOException {
      access();
      return List.copyOf(files.keySet());
    }

    private Content existing(String name) throws IOException {
      Content content = files.get(name);
      if (content == null) {
        throw new NoSuchFileException(path + "/" + name);
      }
      return content;
    }

    @Override
    public StorageFile create(String name) throws IOException {
      if (files.containsKey(name)) {
        throw new FileAlreadyExistsException(path + "/" + name);
      }
      guard.call(
          Call.CREATE,
          name,
          () -> {
            Content content = new Content(nextId++, new byte[0]);
            files.put(name, content);
            disk.create(content.id, name);
          });
      return new OpenFile(name, existing(name), guard);
    }

    @Override
    public StorageFile open(String name) throws IOException {
      access();
      return new OpenFile(name, existing(name), guard);
    }

    @Override
    public StorageFile openForReading(String name) throws IOException {
      return open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      Content content = existing(from);
      guard.call(
          Call.RENAME,
          to,
          () -> {
            files.remove(from);
            files.put(to, content);
            disk.rename(content.id, from, to);
          });
    }

    @Override
    public void delete(String name) throws IOException {
      if (files.containsKey(name)) {
        guard.call(
            Call.DELETE,
            name,
            () -> {
              files.remove(name);
              disk.delete(name);
            });
      }
    }

    @Override
    public void syncDirectory() throws IOException {
      guard.call(Call.SYNC_DIRECTORY, "", () -> disk.syncDirectory());
    }

    @Override
    public long usableBytes() {
      return guard.usableBytes();
    }

    @Override
    public String describe() {
      return path;
    }

    @Override
    public void close() {
      guard.closed();
    }
  }

  private final class OpenFile implements StorageFile {
    private final String name;
    private final Content content;
    private final Guard guard;

    OpenFile(String name, Content content, Guard guard) {
      this.name = name;
      this.content = content;
      this.guard = guard;
    }

    @Override
    public long size() {
      return content.bytes.length;
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      guard.read(name, position);
      int count = (int) Math.max(0, Math.min(length, content.bytes.length - position));
      if (count > 0) {
        System.arraycopy(content.bytes, (int) position, target, offset, count);
      }
      return count;
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      int at = Math.toIntExact(position);
      guard.call(
          Call.WRITE,
          name,
          new Change() {
            @Override
            public void happen() {
              put(length);
            }

            private void put(int count) {
              if (at + count > content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, at + count);
              }
              System.arraycopy(source, offset, content.bytes, at, count);
              disk.write(content.id, at, Arrays.copyOfRange(source, offset, offset + count));
            }

            @Override
            public void happenWithin(long bytes) {
              put((int) (Math.min(bytes, length) / DiskModel.SECTOR * DiskModel.SECTOR));
            }

            @Override
            public long written() {
              return length;
            }

            @Override
            public long growth() {
              return Math.max(0, at + length - content.bytes.length);
            }
          });
    }

    @Override
    public void flush() throws IOException {
      guard.call(
          Call.FLUSH,
          name,
          new Change() {
            @Override
            public void happen() {
              disk.flush(content.id);
            }

            @Override
            public void fail() {
              disk.forget(content.id);
            }
          });
    }

    @Override
    public void close() {}
  }
}
