package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A request that needs deduplication or the log time. The log time is a clock that the leader
 * writes into the log, so it is the same on all members. A request is encoded as an operation code
 * (1 byte) followed by its fields. Most fields are counters, which are variable-length integers. A
 * key is text, and a command fills the remaining bytes.
 */
public sealed interface SessionRequest {
  /** The maximum length of an idempotency key in UTF-8. */
  int MAX_KEY_BYTES = 255;

  /** An upper bound for the size of all fields except the key and the command. */
  int FIELD_BYTES = 40;

  /** The operation code of {@link Timed}. */
  byte TIMED = 7;

  /** Opens a session. The index of this entry becomes the session's id. */
  record Open(long timeToLiveNanos) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(1, 0, timeToLiveNanos).toBytes();
    }
  }

  /**
   * A command of a session.
   *
   * @param number the command's sequence number in the session. A retry uses the same number
   * @param unanswered the lowest sequence number for which the client has no answer yet
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Command(long session, long number, long unanswered, byte[] command)
      implements SessionRequest {
    @Override
    public byte[] toBytes() {
      Output output = begin(2, command.length, session, number, unanswered);
      output.writeBytes(command);
      return output.toBytes();
    }
  }

  /**
   * Renews the session, and acknowledges the replies to all commands with a number below {@code
   * unanswered}.
   */
  record KeepAlive(long session, long unanswered) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(3, 0, session, unanswered).toBytes();
    }
  }

  /** Closes the session. */
  record Close(long session) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(4, 0, session).toBytes();
    }
  }

  /** A command with an idempotency key. Any client may retry it until the key expires. */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Keyed(String key, long timeToLiveNanos, byte[] command) implements SessionRequest {
    /**
     * Creates the request of a caller, with a copy of its command.
     *
     * @throws IllegalArgumentException if the key or the time to live is invalid
     */
    public static Keyed of(String key, Duration timeToLive, byte[] command) {
      int bytes = key.getBytes(StandardCharsets.UTF_8).length;
      if (bytes == 0 || bytes > MAX_KEY_BYTES) {
        throw new IllegalArgumentException(
            "a key has 1 to %d bytes, not %d".formatted(MAX_KEY_BYTES, bytes));
      }
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
        throw new IllegalArgumentException(
            "the key has half of a surrogate pair, which would become a question mark in UTF-8. Do"
                + " not cut a key inside a character, and encode binary keys as text, such as"
                + " Base64");
      }
      if (timeToLive.isNegative() || timeToLive.isZero()) {
        throw new IllegalArgumentException(
            "a key has to be remembered for some time, so its time to live must be positive, not "
                + timeToLive);
      }
      return new Keyed(key, timeToLive.toNanos(), command.clone());
    }

    @Override
    public byte[] toBytes() {
      Output output = begin(5, MAX_KEY_BYTES + command.length, timeToLiveNanos);
      Fields.writeText(output, "key", key, MAX_KEY_BYTES);
      output.writeBytes(command);
      return output.toBytes();
    }
  }

  /**
   * Advances the log time. The leader appends this request when something is due, such as a timer
   * or the expiry of a session.
   */
  record Tick() implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(6, 0).toBytes();
    }
  }

  /** A command without a session, which the leader stamps with the log time. */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Timed(byte[] command) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      byte[] bytes = new byte[1 + command.length];
      bytes[0] = TIMED;
      System.arraycopy(command, 0, bytes, 1, command.length);
      return bytes;
    }
  }

  /** Records that an effect of the state machine has been carried out. */
  record EffectDone(long index, long number) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(8, 0, index, number).toBytes();
    }
  }

  /**
   * Activates the next version of the state machine from this entry on.
   *
   * @param version the version to activate, which is greater than 1
   */
  record RaiseVersion(int version) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(9, 0, version).toBytes();
    }
  }

  /**
   * Records the epoch in the log. From then on, effect ids include the epoch. The same entry also
   * reserves some memory for sessions, so that idempotency keys cannot use all of it.
   *
   * @param fromIndex pending effects of the entries from this index on also get the epoch in their
   *     ids. Their ids may safely change, because those effects have not been carried out yet
   */
  record NameEpoch(long fromIndex, long epoch) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      Output output = begin(10, Long.BYTES, fromIndex);
      output.writeLong(epoch);
      return output.toBytes();
    }
  }

  /**
   * Gives idempotency keys a memory limit of their own, separate from that of sessions. From then
   * on, the group also assumes a smaller memory overhead per key when it checks the limit.
   */
  record LimitKeys(long bytes) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(11, 0, bytes).toBytes();
    }
  }

  /** From this entry on, a typed state machine stops at a command that it cannot decode. */
  record StopAtUnreadable() implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(12, 0).toBytes();
    }
  }

  /**
   * Records what the voters' clocks say, as bounds for the time of day minus the log time. Both are
   * nanoseconds.
   *
   * @param lowest the clocks of a majority have reached this value
   * @param highest the clocks of a majority have not passed this value
   */
  record TimeOfDay(long lowest, long highest) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      Output output = begin(13, 2 * Long.BYTES);
      output.writeLong(lowest);
      output.writeLong(highest);
      return output.toBytes();
    }
  }

  byte[] toBytes();

  /** Whether these are the bytes of a {@link Timed}. */
  static boolean isTimed(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == TIMED;
  }

  private static Output begin(int operation, int moreBytes, long... counters) {
    Output output = new Output(FIELD_BYTES + moreBytes, -1);
    output.writeByte(operation);
    for (long counter : counters) {
      Fields.writeCounter(output, "a field of a session", counter);
    }
    return output;
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws MalformedBytesException for any invalid input
   */
  static SessionRequest ofBytes(byte[] bytes) {
    return read(new Input(bytes));
  }

  /** Reads a request that fills the rest of the input. */
  static SessionRequest read(Input input) {
    try {
      byte operation = input.readByte();
      SessionRequest request =
          switch (operation) {
            case 1 -> new Open(counter(input));
            case 2 -> new Command(counter(input), counter(input), counter(input), rest(input));
            case 3 -> new KeepAlive(counter(input), counter(input));
            case 4 -> new Close(counter(input));
            case 5 -> {
              long timeToLiveNanos = counter(input);
              String key = Fields.readText(input, "key", MAX_KEY_BYTES);
              yield new Keyed(key, timeToLiveNanos, rest(input));
            }
            case 6 -> new Tick();
            case TIMED -> new Timed(rest(input));
            case 8 -> new EffectDone(counter(input), counter(input));
            case 9 -> new RaiseVersion(Fields.readVersion(input));
            case 10 -> new NameEpoch(counter(input), input.readLong());
            case 11 -> new LimitKeys(counter(input));
            case 12 -> new StopAtUnreadable();
            case 13 -> new TimeOfDay(input.readLong(), input.readLong());
            default -> throw new MalformedBytesException("unknown session operation " + operation);
          };
      Fields.expectEnd(input);
      return request;
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("cannot decode a session request: " + e.getMessage(), e);
    }
  }

  private static long counter(Input input) {
    return Fields.readCounter(input, "a field of a session");
  }

  private static byte[] rest(Input input) {
    return input.readBytes(Fields.remaining(input));
  }
}
