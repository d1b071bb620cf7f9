package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.log.Configuration;

/**
 * A request that asks the leader for a membership change, with its binary encoding. The request is
 * not a log entry.
 *
 * @param expected the current configuration, as the requester knows it
 * @param wanted the target configuration
 * @param patienceNanos the time limit for new members to catch up
 */
public record WantedMembers(Configuration expected, Configuration wanted, long patienceNanos) {
  private static final int USUAL_BYTES = 512;

  public byte[] toBytes() {
    Output output = new Output(USUAL_BYTES, -1);
    LogValues.writeConfiguration(output, expected);
    LogValues.writeConfiguration(output, wanted);
    Fields.writeCounter(output, "patience", patienceNanos);
    return output.toBytes();
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws MalformedBytesException for any invalid input
   */
  public static WantedMembers ofBytes(byte[] bytes) {
    try {
      Input input = new Input(bytes);
      Configuration expected = LogValues.readConfiguration(input);
      Configuration wanted = LogValues.readConfiguration(input);
      long patienceNanos = Fields.readCounter(input, "patience");
      Fields.expectEnd(input);
      return new WantedMembers(expected, wanted, patienceNanos);
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("cannot decode a membership change: " + e.getMessage(), e);
    }
  }
}
