package io.pekkoraft.server.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * A command that deletes keys with a prefix, in key order. It deletes only a limited number, so
 * that it is applied quickly. Its result says whether such keys remain. Needs version 3 of {@link
 * ServerState}.
 *
 * @param ofMaps true to delete keys of the maps, and false to delete keys under {@code /kv}
 * @param prefix may be empty; for a map it begins with the map's name and a slash
 */
public record PrefixDeletion(boolean ofMaps, String prefix) {
  /**
   * The maximum number of {@code /kv} keys that one command deletes. Changing it requires a new
   * state machine version.
   */
  static final int MAX_KEYS = 10_000;

  private static final byte VERSION = 1;
  private static final byte OF_STORE = 6;
  private static final byte OF_MAPS = 7;
  private static final int HEADER_BYTES = 2;

  /** The result of one command. */
  public record Result(int deleted, boolean hasMore) {
    private static final int BYTES = 2 + Integer.BYTES;

    byte[] toBytes() {
      return ByteBuffer.allocate(BYTES)
          .put(VERSION)
          .put((byte) (hasMore ? 1 : 0))
          .putInt(deleted)
          .array();
    }

    public static Result fromBytes(byte[] bytes) {
      if (bytes.length != BYTES || bytes[0] != VERSION) {
        throw new IllegalArgumentException("not the result of a deletion by prefix");
      }
      return new Result(ByteBuffer.wrap(bytes).getInt(2), bytes[1] == 1);
    }
  }

  static boolean owns(byte[] command) {
    return command.length >= HEADER_BYTES
        && command[0] == VERSION
        && (command[1] == OF_STORE || command[1] == OF_MAPS);
  }

  static PrefixDeletion fromBytes(byte[] command) {
    return new PrefixDeletion(
        command[1] == OF_MAPS,
        new String(command, HEADER_BYTES, command.length - HEADER_BYTES, UTF_8));
  }

  public byte[] toBytes() {
    byte[] text = prefix.getBytes(UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + text.length)
        .put(VERSION)
        .put(ofMaps ? OF_MAPS : OF_STORE)
        .put(text)
        .array();
  }
}
