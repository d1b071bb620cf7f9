package io.pekkoraft.codec;

import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static org.assertj.core.api.Assertions.assertThat;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.message.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the feature bits of a header as they are on the wire. */
class HeaderLayoutTest {

  /** The length of a header does not include its first byte, which holds that length. */
  private static final int FEATURES_AT = 1 + 5 * 8 + "-cluster-group-b-a".length();

  private static byte[] written(long features) {
    Output output = new Output(256);
    new HeaderLayout().write(output, header(B, A).features(features).build());
    return output.toBytes();
  }

  private static long sentBits(long features) {
    Input input = new Input(written(features));
    input.setPosition(FEATURES_AT);
    return input.readVarLong(true);
  }

  @Test
  void the_bits_of_the_retired_features_are_sent_whatever_is_switched_off() {
    List<String> retired = List.of("fetched-snapshots", "epochs", "file-lists", "key-limit");

    assertThat(sentBits(Feature.ALL)).isEqualTo(0b1110_1101_1110);
    assertThat(sentBits(Feature.allBut(retired))).isEqualTo(0b1110_1101_1110);
    assertThat(sentBits(0)).isEqualTo(0b100_1110);
  }
}
