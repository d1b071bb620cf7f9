package io.pekkoraft.replicated;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of replies; see "Replicated state" in {@code docs/internals/format.md}. */
final class ReplyLayout {
  private static final byte REPLIED = (byte) 0xD0;
  private static final byte REFUSED = (byte) 0xD1;
  private static final byte NO_REPLY = (byte) 0xD2;
  private static final byte NOT_KEPT = (byte) 0xD3;
  private static final int MAX_TEXT_BYTES = 1024;

  /** A byte that no UTF-8 text has. A digest follows it, in hexadecimal digits. */
  private static final byte WITHHELD = (byte) 0xFF;

  private static final int DIGITS = 2 * Long.BYTES;
  private static final int WITHHELD_BYTES = 1 + DIGITS;

  /** Ends the text of a handler's refusal. No text in UTF-8 has this byte. */
  private static final byte BY_HANDLER = (byte) 0xFE;

  private ReplyLayout() {}

  static byte[] replied(byte[] value) {
    return ByteBuffer.allocate(1 + value.length).put(REPLIED).put(value).array();
  }

  /** Encodes a refusal, which has left the state unchanged. */
  static byte[] refused(String why) {
    return failure(REFUSED, why);
  }

  /**
   * Encodes a handler's refusal. Members need not agree on {@code isUnchanged}, because each
   * decides by itself when it has the time to look.
   *
   * @param isUnchanged whether this member has seen that the handler left the state unchanged
   * @param reason the serialized reason, or no bytes
   */
  static byte[] refusedByHandler(boolean isUnchanged, String why, byte[] reason) {
    byte[] head = failure(isUnchanged ? REFUSED : NO_REPLY, why);
    return isUnchanged && reason.length == 0
        ? head
        : ByteBuffer.allocate(head.length + 1 + reason.length)
            .put(head)
            .put(BY_HANDLER)
            .put(reason)
            .array();
  }

  /** Encodes the result of a handler that failed, or whose reply cannot be serialized. */
  static byte[] noReply(String why) {
    return failure(NO_REPLY, why);
  }

  /**
   * Encodes the failure for a reply that would arrive changed. It has the digest of that reply,
   * because another member may hold an equal reply in classes that survive the serializer.
   */
  static byte[] withheld(String why, byte[] reply) {
    byte[] failure = noReply(why);
    return ByteBuffer.allocate(failure.length + WITHHELD_BYTES)
        .put(failure)
        .put(WITHHELD)
        .put(HexFormat.of().toHexDigits(digest(reply)).getBytes(UTF_8))
        .array();
  }

  static boolean isWithheld(byte[] reply) {
    return is(NO_REPLY, reply) && textEndsWith(WITHHELD, reply);
  }

  /** Encodes the placeholder for a reply that a member has no room to keep. */
  static byte[] notKept(byte[] reply) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(NOT_KEPT).putLong(digest(reply)).array();
  }

  private static byte[] failure(byte kind, String why) {
    byte[] text = why.getBytes(UTF_8);
    int length = Math.min(text.length, MAX_TEXT_BYTES);
    return ByteBuffer.allocate(1 + length).put(kind).put(text, 0, length).array();
  }

  static boolean isReplied(byte[] reply) {
    return is(REPLIED, reply);
  }

  /** Returns whether the request was refused, whether or not the state is known to be unchanged. */
  static boolean isRefused(byte[] reply) {
    return isNotDone(reply) || (is(NO_REPLY, reply) && textEndsWith(BY_HANDLER, reply));
  }

  static boolean isNotDone(byte[] reply) {
    return is(REFUSED, reply);
  }

  /** Returns the serialized reason of a refusal, or null if there is none. */
  static byte @Nullable [] reason(byte[] reply) {
    int start = isRefused(reply) ? endOfText(reply) + 1 : reply.length;
    return start < reply.length ? Arrays.copyOfRange(reply, start, reply.length) : null;
  }

  private static boolean textEndsWith(byte mark, byte[] reply) {
    int end = endOfText(reply);
    return end < reply.length && reply[end] == mark;
  }

  private static int endOfText(byte[] reply) {
    int end = 1;
    while (end < reply.length && reply[end] != BY_HANDLER && reply[end] != WITHHELD) {
      end++;
    }
    return end;
  }

  private static boolean is(byte kind, byte[] reply) {
    return reply.length > 0 && reply[0] == kind;
  }

  static byte[] value(byte[] reply) {
    return Arrays.copyOfRange(reply, 1, reply.length);
  }

  /** Returns why the reply has no value. */
  static String text(byte[] reply) {
    if (is(REFUSED, reply) || is(NO_REPLY, reply)) {
      return new String(reply, 1, endOfText(reply) - 1, UTF_8);
    }
    return is(NOT_KEPT, reply)
        ? "the member had no room to keep its reply; use smaller replies, and with askOnce"
            + " remember keys for a shorter time"
        : "the group runs a state machine of the byte API, and not this definition";
  }

  /**
   * Returns the hash that placeholders and the files of the test kit have for a reply. The hash
   * ignores the order of the bytes, because serializers may write the elements of equal sets and
   * maps in different orders. For a failure, only the kind of reply is hashed, because the text
   * comes from an exception and may differ between members. The same holds for a reply that some
   * member may have compressed, because its bytes may also differ between members.
   */
  static long digest(byte[] reply) {
    if (is(NOT_KEPT, reply)) {
      return ByteBuffer.wrap(reply).getLong(1);
    }
    List<byte[]> shared = SharedLayout.repliesIn(reply);
    if (!shared.isEmpty()) {
      return shared.stream().mapToLong(ReplyLayout::digest).reduce(0, (sum, one) -> 31 * sum + one);
    }
    if (isWithheld(reply)) {
      return HexFormat.fromHexDigitsToLong(new String(reply, reply.length - DIGITS, DIGITS, UTF_8));
    }
    if (isRefused(reply)) {
      return REFUSED;
    }
    if (!isReplied(reply) || SerializedBytes.mayBeCompressed(reply, 1)) {
      return reply.length == 0 ? 0 : reply[0];
    }
    return SerializedBytes.withoutOrder(reply);
  }
}
