package io.pekkoraft.replicated;

import io.pekkoraft.layout.SharedCommands;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of commands that share a log entry, and of their replies; see "Replicated state" in
 * {@code docs/internals/format.md}.
 */
final class SharedLayout {
  /**
   * The version that shared commands seem to need. No group ever uses it, so until the leader marks
   * the entry, the members of all releases refuse it alike.
   */
  private static final int VERSION = Integer.MAX_VALUE;

  private static final byte[] HEAD = RequestLayout.command(VERSION, new byte[0]);
  private static final byte REPLIES = (byte) 0xD4;

  private SharedLayout() {}

  static byte[] commands(List<byte[]> commands) {
    ByteBuffer all = ByteBuffer.allocate(HEAD.length + lengthOf(commands) + Long.BYTES).put(HEAD);
    return put(all, commands).putLong(SharedCommands.END).array();
  }

  /** Returns the commands that these bytes hold, or none if they have another layout. */
  static List<byte[]> commandsIn(byte[] bytes) {
    int length = bytes.length - HEAD.length - Long.BYTES;
    return RequestLayout.versionOf(bytes) == VERSION && length > 0 && SharedCommands.areIn(bytes)
        ? partsOf(ByteBuffer.wrap(bytes, HEAD.length, length))
        : List.of();
  }

  static byte[] replies(List<byte[]> replies) {
    return put(ByteBuffer.allocate(1 + lengthOf(replies)).put(REPLIES), replies).array();
  }

  /** Returns the replies that this result holds, or none if it has another layout. */
  static List<byte[]> repliesIn(byte[] result) {
    return result.length > 0 && result[0] == REPLIES
        ? partsOf(ByteBuffer.wrap(result, 1, result.length - 1))
        : List.of();
  }

  private static int lengthOf(List<byte[]> parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += Integer.BYTES + part.length;
    }
    return length;
  }

  private static ByteBuffer put(ByteBuffer to, List<byte[]> parts) {
    for (byte[] part : parts) {
      to.putInt(part.length).put(part);
    }
    return to;
  }

  private static List<byte[]> partsOf(ByteBuffer from) {
    List<byte[]> parts = new ArrayList<>();
    while (from.hasRemaining()) {
      int length = from.remaining() < Integer.BYTES ? -1 : from.getInt();
      if (length < 0 || length > from.remaining() || parts.size() == SharedCommands.MAX_COMMANDS) {
        return List.of();
      }
      byte[] part = new byte[length];
      from.get(part);
      parts.add(part);
    }
    return parts;
  }
}
