package io.pekkoraft.server.kv;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A command of {@link KeyValueStore}. Version 1 of its encoding in the log is:
 *
 * <pre>
 * version      1 byte     1
 * operation    1 byte     1 put, 2 get, 3 delete, 4 several puts, 5 several deletes
 * key length   2 bytes    1 to 512, big-endian
 * key          UTF-8
 * value        the rest   only in a put
 * </pre>
 *
 * <p>Operation 4 repeats key length, key, value length (4 bytes) and value. Operation 5 repeats key
 * length and key.
 */
public sealed interface KeyValueCommand {

  /** The maximum length of a key, in bytes of UTF-8. */
  int MAX_KEY_BYTES = 512;

  /** The maximum size of a value in any configuration. */
  int MAX_VALUE_BYTES = 1 << 20;

  /** The maximum size of a single-key command, excluding its value. */
  int MAX_OVERHEAD_BYTES = Codec.HEADER_BYTES + MAX_KEY_BYTES;

  /** A change of one key. */
  sealed interface Write extends KeyValueCommand {
    String key();
  }

  /** Sets a key's value. */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Put(String key, byte[] value) implements Write {}

  /** Reads a key's value. As a command it is ordered by the log, and is therefore linearizable. */
  record Get(String key) implements KeyValueCommand {}

  /** Removes a key, if it is there. */
  record Delete(String key) implements Write {}

  /** Sets the values of several keys atomically, in order. */
  record Puts(List<Put> puts) implements KeyValueCommand {}

  /** Removes several keys. Needs version 3 of {@link ServerState}. */
  record Deletes(List<String> keys) implements KeyValueCommand {}

  /**
   * @throws IllegalArgumentException if a key or a value is longer than allowed, or a key is empty
   */
  default byte[] toBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(Codec.VERSION);
    if (this instanceof Puts several) {
      bytes.write(Codec.PUTS);
      for (Put put : several.puts) {
        Codec.writeKey(bytes, put.key);
        bytes.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(put.value.length).array());
        bytes.writeBytes(Codec.checked(put.value));
      }
    } else if (this instanceof Deletes several) {
      bytes.write(Codec.DELETES);
      several.keys.forEach(key -> Codec.writeKey(bytes, key));
    } else if (this instanceof Put put) {
      bytes.write(Codec.PUT);
      Codec.writeKey(bytes, put.key);
      bytes.writeBytes(Codec.checked(put.value));
    } else if (this instanceof Get get) {
      bytes.write(Codec.GET);
      Codec.writeKey(bytes, get.key);
    } else if (this instanceof Delete delete) {
      bytes.write(Codec.DELETE);
      Codec.writeKey(bytes, delete.key);
    }
    return bytes.toByteArray();
  }

  /**
   * Decodes the result of {@link #toBytes}.
   *
   * @throws IllegalArgumentException if the bytes are malformed or have an unknown version.
   *     Guessing at a newer format could make the members' states diverge
   */
  static KeyValueCommand fromBytes(byte[] command) {
    if (command.length < Codec.HEADER_BYTES) {
      throw new IllegalArgumentException("a key-value command of " + command.length + " bytes");
    }
    ByteBuffer bytes = ByteBuffer.wrap(command);
    byte version = bytes.get();
    if (version != Codec.VERSION) {
      throw new IllegalArgumentException(
          "a key-value command of version "
              + version
              + "; this one reads only version "
              + Codec.VERSION);
    }
    byte operation = bytes.get();
    if (operation == Codec.PUTS) {
      List<Put> puts = new ArrayList<>();
      while (bytes.hasRemaining()) {
        String key = Codec.readKey(bytes);
        int length = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
        puts.add(new Put(key, Codec.read(bytes, length)));
      }
      return new Puts(puts);
    }
    if (operation == Codec.DELETES) {
      List<String> keys = new ArrayList<>();
      while (bytes.hasRemaining()) {
        keys.add(Codec.readKey(bytes));
      }
      return new Deletes(keys);
    }
    String key = Codec.readKey(bytes);
    return Codec.build(operation, key, Codec.read(bytes, bytes.remaining()));
  }

  /** The constants and helpers of the encoding. */
  final class Codec {
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 4;
    private static final byte PUT = 1;
    private static final byte GET = 2;
    private static final byte DELETE = 3;
    private static final byte PUTS = 4;
    private static final byte DELETES = 5;

    private Codec() {}

    static boolean isDeletes(byte[] command) {
      return command.length > 1 && command[0] == VERSION && command[1] == DELETES;
    }

    private static void writeKey(ByteArrayOutputStream bytes, String key) {
      byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
      if (utf8.length < 1 || utf8.length > MAX_KEY_BYTES) {
        throw new IllegalArgumentException(
            "a key must have 1 to " + MAX_KEY_BYTES + " bytes of UTF-8, not " + utf8.length);
      }
      bytes.write(utf8.length >> Byte.SIZE);
      bytes.write(utf8.length);
      bytes.writeBytes(utf8);
    }

    private static byte[] checked(byte[] value) {
      if (value.length > MAX_VALUE_BYTES) {
        throw new IllegalArgumentException(
            "a value may have at most " + MAX_VALUE_BYTES + " bytes, not " + value.length);
      }
      return value;
    }

    private static String readKey(ByteBuffer bytes) {
      int length = bytes.remaining() < Short.BYTES ? 0 : bytes.getShort() & 0xFFFF;
      if (length < 1 || length > MAX_KEY_BYTES || length > bytes.remaining()) {
        throw new IllegalArgumentException(
            "a key-value command with a key of " + length + " bytes");
      }
      return new String(read(bytes, length), StandardCharsets.UTF_8);
    }

    private static byte[] read(ByteBuffer bytes, int length) {
      if (length < 0 || length > bytes.remaining()) {
        throw new IllegalArgumentException("a key-value command that ends within a value");
      }
      byte[] read = new byte[length];
      bytes.get(read);
      return read;
    }

    private static KeyValueCommand build(byte operation, String key, byte[] value) {
      if (operation != PUT && value.length > 0) {
        throw new IllegalArgumentException(
            "bytes follow the key of a key-value command that has no value");
      }
      return switch (operation) {
        case PUT -> new Put(key, value);
        case GET -> new Get(key);
        case DELETE -> new Delete(key);
        default ->
            throw new IllegalArgumentException(
                "a key-value command with the operation " + operation);
      };
    }
  }
}
