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
 * @param isShared whether the {@link SharedCommands} in the request are to be applied. This is the
 *     highest bit of the log time's bytes
 */
public record SessionEntry(SessionRequest request, long logTimeNanos, boolean isShared) {
  public static final int LOG_TIME_BYTES = Long.BYTES;
  public static final long UNKNOWN = 0;
  private static final long SHARED = 1L << 63;

  /** Returns the payload for a request that was encoded with {@link SessionRequest#toBytes}. */
  public static byte[] toPayload(byte[] request, long logTimeNanos) {
    return toPayload(request, logTimeNanos, false);
  }

  public static byte[] toPayload(byte[] request, long logTimeNanos, boolean isShared) {
    byte[] payload = Arrays.copyOf(request, request.length + LOG_TIME_BYTES);
    long end = isShared ? logTimeNanos | SHARED : logTimeNanos;
    ByteBuffer.wrap(payload).putLong(request.length, Long.reverseBytes(end));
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
    long timeAndMark = Long.reverseBytes(ByteBuffer.wrap(payload).getLong(end));
    return new SessionEntry(
        SessionRequest.read(new Input(payload, 0, end)),
        Fields.checkCounter("log time", timeAndMark & ~SHARED),
        (timeAndMark & SHARED) != 0);
  }
}
