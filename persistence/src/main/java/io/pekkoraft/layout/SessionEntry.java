package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import io.pekkoraft.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The payload of an entry of kind {@link LogEntry.Kind#SESSION}: the request, followed by the log
 * time at which the leader appended it (8 bytes, little-endian, nanoseconds). The log time is a
 * clock that the leader writes into the log, so it is the same on all members.
 *
 * @param logTimeNanos {@link #UNKNOWN} if a new leader appended the command before it knew the log
 *     time
 */
public record SessionEntry(SessionRequest request, long logTimeNanos) {
  public static final int LOG_TIME_BYTES = Long.BYTES;
  public static final long UNKNOWN = 0;

  /** Returns the payload for a request that was encoded with {@link SessionRequest#toBytes}. */
  public static byte[] toPayload(byte[] request, long logTimeNanos) {
    byte[] payload = Arrays.copyOf(request, request.length + LOG_TIME_BYTES);
    ByteBuffer.wrap(payload).putLong(request.length, Long.reverseBytes(logTimeNanos));
    return payload;
  }

  /** Returns the encoded request, without the log time. */
  public static byte[] requestOf(byte[] payload) {
    return Arrays.copyOf(payload, Math.max(0, payload.length - LOG_TIME_BYTES));
  }

  /**
   * Reads what {@link #toPayload} wrote.
   *
   * @throws MalformedBytesException for any invalid input
   */
  public static SessionEntry ofPayload(byte[] payload) {
    int end = payload.length - LOG_TIME_BYTES;
    if (end < 0) {
      throw new MalformedBytesException(
          "an entry of a session is too short: it has " + payload.length + " bytes");
    }
    long logTimeNanos = Long.reverseBytes(ByteBuffer.wrap(payload).getLong(end));
    return new SessionEntry(
        SessionRequest.read(new Input(payload, 0, end)),
        Fields.checkCounter("log time", logTimeNanos));
  }
}
