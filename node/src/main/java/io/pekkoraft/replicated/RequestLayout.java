package io.pekkoraft.replicated;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of commands and queries; see "Replicated state" in {@code docs/format.md}. */
final class RequestLayout {
  private static final byte COMMAND = (byte) 0xC1;
  private static final byte QUERY = (byte) 0xC2;
  private static final byte WHOLE_STATE = (byte) 0xC3;
  private static final int COMMAND_HEADER = 1 + Integer.BYTES;

  private RequestLayout() {}

  /** Bytes that change nothing when they are proposed. */
  static byte[] noCommand() {
    return new byte[0];
  }

  /**
   * @param version the first one that has a handler for the command
   */
  static byte[] command(int version, byte[] value) {
    return ByteBuffer.allocate(COMMAND_HEADER + value.length)
        .put(COMMAND)
        .putInt(version)
        .put(value)
        .array();
  }

  /** The version that a command needs; less than 1 if the bytes are no command. */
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

  static byte[] wholeState() {
    return new byte[] {WHOLE_STATE};
  }

  static boolean isWholeState(byte[] query) {
    return query.length == 1 && query[0] == WHOLE_STATE;
  }
}
