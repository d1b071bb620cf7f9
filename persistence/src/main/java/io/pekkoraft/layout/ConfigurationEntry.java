package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;

/**
 * The payload of an entry of kind {@link LogEntry.Kind#CONFIGURATION}: the whole configuration, as
 * {@link LogValues} writes it.
 */
public final class ConfigurationEntry {
  private static final int USUAL_BYTES = 256;

  private ConfigurationEntry() {}

  public static byte[] toPayload(Configuration configuration) {
    Output output = new Output(USUAL_BYTES, -1);
    LogValues.writeConfiguration(output, configuration);
    return output.toBytes();
  }

  /**
   * Reads what {@link #toPayload} wrote.
   *
   * @throws MalformedBytesException for any invalid input
   */
  public static Configuration ofPayload(byte[] payload) {
    try {
      Input input = new Input(payload);
      Configuration configuration = LogValues.readConfiguration(input);
      Fields.expectEnd(input);
      return configuration;
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("cannot decode a configuration: " + e.getMessage(), e);
    }
  }
}
