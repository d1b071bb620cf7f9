package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A request that takes effect once however often it is repeated, or another request that needs log
 * time. Its bytes are the operation (1 byte), then its fields, which are counters except for the
 * key (text) and the command (the rest).
 */
public sealed interface SessionRequest {
  /** A key has at most so many bytes of UTF-8. */
  int MAX_KEY_BYTES = 255;

  /** More than all fields but key and command take. */
  int FIELD_BYTES = 40;

  /** The operation of {@link Timed}. */
  byte TIMED = 7;

  /** A new session; the index of its entry is its number from then on. */
  record Open(long timeToLiveNanos) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(1, 0, timeToLiveNanos).toBytes();
    }
  }

  /**
   * A command of a session.
   *
   * @param number of the command in its session; the same whenever it is asked again
   * @param unanswered the lowest number whose answer the client does not have yet
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Command(long session, long number, long unanswered, byte[] command)
      implements SessionRequest {
    @Override
    public byte[] toBytes() {
      Output output = begin(2, command.length, session, number, unanswered);
      output.writeBytes(command);
      return output.toBytes();
    }
  }

  /** The client is there, and has the answers below {@code unanswered}. */
  record KeepAlive(long session, long unanswered) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(3, 0, session, unanswered).toBytes();
    }
  }

  /** Nobody will use the session again. */
  record Close(long session) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(4, 0, session).toBytes();
    }
  }

  /** A command that any client with its key may repeat, until its time to live is over. */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Keyed(String key, long timeToLiveNanos, byte[] command) implements SessionRequest {
    /**
     * @throws IllegalArgumentException if an argument makes no sense
     */
    public static Keyed of(String key, Duration timeToLive, byte[] command) {
      int bytes = key.getBytes(StandardCharsets.UTF_8).length;
      if (bytes == 0 || bytes > MAX_KEY_BYTES) {
        throw new IllegalArgumentException(
            "a key has 1 to %d bytes, not %d".formatted(MAX_KEY_BYTES, bytes));
      }
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
        throw new IllegalArgumentException(
            "the key has half of a surrogate pair, which UTF-8 cannot tell from a question mark."
                + " Do not cut a key inside a character, and encode binary keys, as with Base64");
      }
      if (timeToLive.isNegative() || timeToLive.isZero()) {
        throw new IllegalArgumentException(
            "a key has to be remembered for some time, not " + timeToLive);
      }
      return new Keyed(key, timeToLive.toNanos(), command);
    }

    @Override
    public byte[] toBytes() {
      Output output = begin(5, MAX_KEY_BYTES + command.length, timeToLiveNanos);
      Fields.writeText(output, "key", key, MAX_KEY_BYTES);
      output.writeBytes(command);
      return output.toBytes();
    }
  }

  /** The leader alone says how late it is, since something has become due. */
  record Tick() implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(6, 0).toBytes();
    }
  }

  /** A command of no session, to which the leader adds how late it is. */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Timed(byte[] command) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      byte[] bytes = new byte[1 + command.length];
      bytes[0] = TIMED;
      System.arraycopy(command, 0, bytes, 1, command.length);
      return bytes;
    }
  }

  /** An effect of the state machine has been carried out. */
  record EffectDone(long index, long number) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(8, 0, index, number).toBytes();
    }
  }

  /**
   * The next version of the state machine is in force from here on.
   *
   * @param version above 1
   */
  record RaiseVersion(int version) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(9, 0, version).toBytes();
    }
  }

  /**
   * The log names its epoch: effects carry it in their ids, and sessions have room of their own.
   *
   * @param fromIndex waiting effects from this entry on have not been carried out, and get it too
   */
  record NameEpoch(long fromIndex, long epoch) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      Output output = begin(10, Long.BYTES, fromIndex);
      output.writeLong(epoch);
      return output.toBytes();
    }
  }

  /** From here on, idempotency keys are counted compactly, and have this room to themselves. */
  record LimitKeys(long bytes) implements SessionRequest {
    @Override
    public byte[] toBytes() {
      return begin(11, 0, bytes).toBytes();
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
   * @throws MalformedBytesException if it cannot be that; nothing else is thrown
   */
  static SessionRequest ofBytes(byte[] bytes) {
    return read(new Input(bytes));
  }

  /** Reads all that is left. */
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
            default ->
                throw new MalformedBytesException("no session knows the operation " + operation);
          };
      Fields.expectEnd(input);
      return request;
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException(
          "no request of a session can be read: " + e.getMessage(), e);
    }
  }

  private static long counter(Input input) {
    return Fields.readCounter(input, "a field of a session");
  }

  private static byte[] rest(Input input) {
    return input.readBytes(Fields.remaining(input));
  }
}
