package io.pekkoraft.server.kv;

import io.pekkoraft.api.CapturableMap;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.server.kv.KeyValueCommand.Delete;
import io.pekkoraft.server.kv.KeyValueCommand.Deletes;
import io.pekkoraft.server.kv.KeyValueCommand.Get;
import io.pekkoraft.server.kv.KeyValueCommand.Put;
import io.pekkoraft.server.kv.KeyValueCommand.Puts;
import io.pekkoraft.server.kv.KeyValueCommand.Write;
import io.pekkoraft.structures.HeapSize;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Keys and values, sorted by key so that equal states give equal snapshots. {@link #view} may be
 * read by any thread while commands are applied.
 *
 * <p>Version 1 of the snapshot format is: version (1 byte), index of the last applied command (8
 * bytes), count (4 bytes), then for each key its length (2 bytes), the key in UTF-8, the value's
 * length (4 bytes) and the value; integers are big-endian.
 */
public final class KeyValueStore implements StateMachine {
  private static final byte SNAPSHOT_VERSION = 1;

  /** The heap overhead of a map entry, excluding the contents of its key and value. */
  private static final int ENTRY_OVERHEAD_BYTES = 100;

  private volatile View view = new View(0, false);

  /**
   * The state that this member has applied. It may lag behind the group.
   *
   * <p>Read {@link #appliedIndex} first. Keys and values that are read afterwards reflect at least
   * that index.
   */
  public static final class View {
    private final CapturableMap<String, byte[]> map = new CapturableMap<>(View::heapBytes);
    private final long generation;
    private final boolean isRestoring;
    private volatile long appliedIndex;

    private View(long generation, boolean isRestoring) {
      this.generation = generation;
      this.isRestoring = isRestoring;
    }

    /** Returns a number that changes when a snapshot replaces the state. */
    public long generation() {
      return generation;
    }

    /**
     * Returns whether a snapshot is being restored. The view is then empty, and must not serve
     * reads.
     */
    public boolean isRestoring() {
      return isRestoring;
    }

    /**
     * Returns the index of the last applied command. Log entries that are not commands of this
     * store do not advance it.
     */
    public long appliedIndex() {
      return appliedIndex;
    }

    /** Returns the approximate memory use of the keys and values. */
    public long bytes() {
      return map.weight();
    }

    /** Returns the memory use of the old values that a snapshot in progress still needs. */
    public long keptBytes() {
      return map.keptWeight();
    }

    /** Returns the amount by which the write would change {@link #bytes}. */
    public long growth(Write write) {
      byte[] after = write instanceof Put put ? put.value() : null;
      return heapBytes(write.key(), after) - heapBytes(write.key(), map.get(write.key()));
    }

    private byte @Nullable [] put(Put put) {
      return map.put(put.key(), put.value());
    }

    private byte @Nullable [] remove(String key) {
      return map.remove(key);
    }

    private static long heapBytes(String key, byte @Nullable [] value) {
      return value == null
          ? 0
          : ENTRY_OVERHEAD_BYTES + HeapSize.ofText(key) + HeapSize.ofBytes(value.length);
    }

    /** Returns a live view of the entries. */
    public NavigableMap<String, byte[]> entries() {
      return map.asMap();
    }
  }

  public View view() {
    return view;
  }

  @Override
  public byte[] apply(long index, byte[] bytes) {
    View now = view;
    KeyValueCommand command = KeyValueCommand.fromBytes(bytes);
    KeyValueResult result;
    if (command instanceof Put put) {
      result = new KeyValueResult(now.put(put) != null, null);
    } else if (command instanceof Delete delete) {
      result = new KeyValueResult(now.remove(delete.key()) != null, null);
    } else if (command instanceof Puts several) {
      several.puts().forEach(now::put);
      result = new KeyValueResult(true, null);
    } else if (command instanceof Deletes several) {
      several.keys().forEach(now::remove);
      result = new KeyValueResult(true, null);
    } else {
      result = get((Get) command);
    }
    now.appliedIndex = index;
    return result.toBytes();
  }

  /** Deletes up to {@code most} keys that have the prefix, in key order. */
  PrefixDeletion.Result deletePrefix(long index, String prefix, int most) {
    View now = view;
    Iterator<String> keys = now.entries().tailMap(prefix, true).keySet().iterator();
    int deleted = 0;
    boolean hasMore = false;
    while (!hasMore && keys.hasNext()) {
      String key = keys.next();
      if (!key.startsWith(prefix)) {
        break;
      }
      hasMore = deleted == most;
      if (!hasMore) {
        now.remove(key);
        deleted++;
      }
    }
    now.appliedIndex = index;
    return new PrefixDeletion.Result(deleted, hasMore);
  }

  private KeyValueResult get(Get get) {
    byte[] value = view.map.get(get.key());
    return new KeyValueResult(value != null, value);
  }

  /**
   * @param query a {@link Get}
   */
  @Override
  public byte[] query(byte[] query) {
    return read(query).toBytes();
  }

  KeyValueResult read(byte[] query) {
    if (KeyValueCommand.fromBytes(query) instanceof Get get) {
      return get(get);
    }
    throw new IllegalArgumentException("a query must be a Get command");
  }

  @Override
  public boolean appliesQuickly() {
    return true;
  }

  @Override
  public void writeSnapshot(OutputStream stream) throws IOException {
    try (CapturedState captured = capture()) {
      captured.writeTo(stream);
    }
  }

  @Override
  public CapturedState capture() {
    return new Captured(view.appliedIndex, view.map.capture());
  }

  private record Captured(long appliedIndex, CapturableMap.View<String, byte[]> map)
      implements CapturedState {

    @Override
    public void writeTo(OutputStream stream) throws IOException {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream, 1 << 16));
      out.writeByte(SNAPSHOT_VERSION);
      out.writeLong(appliedIndex);
      out.writeInt(map.size());
      for (Map.Entry<String, byte[]> entry : map) {
        byte[] key = entry.getKey().getBytes(StandardCharsets.UTF_8);
        out.writeShort(key.length);
        out.write(key);
        out.writeInt(entry.getValue().length);
        out.write(entry.getValue());
      }
      out.flush();
    }

    @Override
    public void close() {
      map.close();
    }
  }

  /** Drops all keys to free memory before {@link #restore}. */
  void discard() {
    View empty = new View(view.generation + 1, true);
    empty.appliedIndex = view.appliedIndex;
    view = empty;
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(stream, 1 << 16));
    byte version = in.readByte();
    if (version != SNAPSHOT_VERSION) {
      throw new IOException(
          "the key-value snapshot has version "
              + version
              + ", but this build reads only version 1");
    }
    View restored = new View(view.generation + 1, false);
    restored.appliedIndex = in.readLong();
    int count = in.readInt();
    for (int i = 0; i < count; i++) {
      byte[] key = read(in, in.readUnsignedShort(), KeyValueCommand.MAX_KEY_BYTES);
      byte[] value = read(in, in.readInt(), KeyValueCommand.MAX_VALUE_BYTES);
      restored.put(new Put(new String(key, StandardCharsets.UTF_8), value));
    }
    if (in.read() >= 0) {
      throw new IOException("bytes follow the end of a key-value snapshot");
    }
    view = restored;
  }

  private static byte[] read(DataInputStream in, int length, int limit) throws IOException {
    if (length < 0 || length > limit) {
      throw new IOException("a key-value snapshot claims a field of " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
