package io.pekkoraft.replicated;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The bytes of replies; see "Replicated state" in {@code docs/format.md}.
 *
 * <p>The text of a failure may differ between members, because it comes from an exception. Sessions
 * count the bytes of the replies that they keep, and all members have to count alike. So that text
 * always has the same length.
 */
final class ReplyLayout {
  private static final byte REPLIED = (byte) 0xD0;
  private static final byte REFUSED = (byte) 0xD1;
  private static final byte REPLY_LOST = (byte) 0xD2;
  private static final int TEXT_BYTES = 512;

  private ReplyLayout() {}

  static byte[] replied(byte[] value) {
    return ByteBuffer.allocate(1 + value.length).put(REPLIED).put(value).array();
  }

  /** The state is unchanged. */
  static byte[] refused(String why) {
    return failure(REFUSED, why);
  }

  /** The handler has run, but its reply cannot be serialized. */
  static byte[] replyLost(String why) {
    return failure(REPLY_LOST, why);
  }

  private static byte[] failure(byte kind, String why) {
    byte[] reply = new byte[1 + TEXT_BYTES];
    Arrays.fill(reply, (byte) ' ');
    reply[0] = kind;
    byte[] text = why.getBytes(UTF_8);
    System.arraycopy(text, 0, reply, 1, Math.min(text.length, TEXT_BYTES));
    return reply;
  }

  static boolean isReplied(byte[] reply) {
    return reply.length > 0 && reply[0] == REPLIED;
  }

  static boolean isRefused(byte[] reply) {
    return reply.length == 1 + TEXT_BYTES && reply[0] == REFUSED;
  }

  static byte[] value(byte[] reply) {
    return Arrays.copyOfRange(reply, 1, reply.length);
  }

  /** Why the reply has no value. */
  static String text(byte[] reply) {
    return reply.length == 1 + TEXT_BYTES && (reply[0] == REFUSED || reply[0] == REPLY_LOST)
        ? new String(reply, 1, TEXT_BYTES, UTF_8).stripTrailing()
        : "the group runs a state machine of the byte API, and not this definition";
  }

  /**
   * What members compare of a reply. It ignores the order of the bytes, because serializers write
   * equal sets and maps in different orders. It also ignores the text of a failure.
   */
  static long digest(byte[] reply) {
    if (!isReplied(reply)) {
      return reply.length == 0 ? 0 : reply[0];
    }
    long sum = 0;
    for (byte one : reply) {
      long mixed = (one + 129) * 0x9E3779B97F4A7C15L;
      sum += (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
    }
    return sum;
  }
}
