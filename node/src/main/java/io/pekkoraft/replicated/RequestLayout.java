package io.pekkoraft.replicated;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The bytes of commands and queries; see "Replicated state" in {@code docs/internals/format.md}.
 */
final class RequestLayout {
  private static final byte PROBE = (byte) 0xC0;
  private static final byte COMMAND = (byte) 0xC1;
  private static final byte QUERY = (byte) 0xC2;
  private static final byte WHOLE_STATE = (byte) 0xC3;
  private static final byte VERSION_CHECK = (byte) 0xC4;
  private static final byte CHANGE_COUNT = (byte) 0xC5;
  private static final int COMMAND_HEADER = 1 + Integer.BYTES;

  private RequestLayout() {}

  /**
   * Returns whether this is the no-op command that the logs of release 0.3.0 and earlier contain.
   */
  static boolean isProbe(byte[] command) {
    return command.length == 1 && command[0] == PROBE;
  }

  /**
   * @param version the state machine version that the command needs
   */
  static byte[] command(int version, byte[] value) {
    return ByteBuffer.allocate(COMMAND_HEADER + value.length)
        .put(COMMAND)
        .putInt(version)
        .put(value)
        .array();
  }

  /** Returns the version that a command needs, or less than 1 if the bytes are not a command. */
  static int versionOf(byte[] command) {
    return command.length > COMMAND_HEADER && command[0] == COMMAND
        ? ByteBuffer.wrap(command).getInt(1)
        : 0;
  }

  static byte[] valueOfCommand(byte[] command) {
    return Arrays.copyOfRange(command, COMMAND_HEADER, command.length);
  }

  static byte[] query(byte[] value) {
    return ByteBuffer.allocate(1 + value.length).put(QUERY).put(value).array();
  }

  static boolean isQuery(byte[] query) {
    return query.length > 1 && query[0] == QUERY;
  }

  static byte[] valueOfQuery(byte[] query) {
    return Arrays.copyOfRange(query, 1, query.length);
  }

  /** Returns a query that is refused until the group uses the given state machine version. */
  static byte[] versionCheck(int version) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(VERSION_CHECK).putInt(version).array();
  }

  /**
   * Returns the version that a {@link #versionCheck} query asks about, or less than 1 for any other
   * query.
   */
  static int checkedVersion(byte[] query) {
    return query.length == 1 + Integer.BYTES && query[0] == VERSION_CHECK
        ? ByteBuffer.wrap(query).getInt(1)
        : 0;
  }

  /** Returns a query whose answer differs from the last one if the state may have changed. */
  static byte[] changeCount() {
    return new byte[] {CHANGE_COUNT};
  }

  static boolean isChangeCount(byte[] query) {
    return query.length == 1 && query[0] == CHANGE_COUNT;
  }

  static byte[] wholeState() {
    return new byte[] {WHOLE_STATE};
  }

  static boolean isWholeState(byte[] query) {
    return query.length == 1 && query[0] == WHOLE_STATE;
  }
}
