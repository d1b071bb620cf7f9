package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Frame;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that a released version of the structures' rules never accepts a new command type. A
 * refused command stays in the log, so later releases must also refuse it when they replay the log.
 */
final class ReleasedRulesTest {
  private static final Map<Integer, Integer> LAST_TYPE_OF_VERSION = Map.of(1, 4, 2, 5);

  @Test
  void a_released_version_accepts_no_new_command_types() {
    LAST_TYPE_OF_VERSION.forEach((version, last) -> {
      for (int type = last + 1; type <= Byte.MAX_VALUE; type++) {
        byte[] command = commandOf(type);
        assertThatThrownBy(() -> Layout.command(command, new Rules(version)))
            .as("a new type of command needs a new version of the rules")
            .hasMessageEndingWith("no command has the type " + type);
      }
    });
  }

  private static byte[] commandOf(int type) {
    Output output = new Output(16, -1);
    Frame.begin(output, Layout.MAGIC, 1);
    output.writeByte(type);
    Frame.seal(output);
    return output.toBytes();
  }
}
