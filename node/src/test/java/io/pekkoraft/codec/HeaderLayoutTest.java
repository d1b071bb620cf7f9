package io.pekkoraft.codec;

import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static org.assertj.core.api.Assertions.assertThat;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the feature bits of a header as they are on the wire. */
class HeaderLayoutTest {

  /** The features follow the header's length, five numbers, and four names with their lengths. */
  private static final int FEATURES_AT = 1 + 5 * 8 + 4 + "cluster".length() + "group".length() + 2;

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

  private static Header received(long bits) {
    Output output = new Output(256);
    output.writeByte(FEATURES_AT - 1 + Output.varLongLength(bits, true));
    output.writeBytes(written(0), 1, FEATURES_AT - 1);
    output.writeVarLong(bits, true);
    return new HeaderLayout().read(new Input(output.toBytes()));
  }

  @ParameterizedTest
  @CsvSource({
    "0.2.0,                                               000000011, true",
    "0.3.0,                                               000011111, true",
    "0.3.0 without sleep,                                 000001111, true",
    "0.6.0,                                               111111111, false",
    "0.6.0 without sleep,                                 111101111, false",
    "0.6.0 without follower-commit,                       101111111, false",
    "0.6.0 without outvoting,                             011111111, false",
    "0.6.0 without these three,                           001101111, false",
    "0.6.0 without these three and the retired features,  000100001, false",
    "0.6.0 that keeps the way back to 0.2.0 and 0.3.0,    110111011, false"
  })
  void only_a_sender_without_any_feature_after_0_3_0_counts_as_an_older_release(
      String sender, String bits, boolean isOlder) {
    Header header = received(Long.parseLong(bits, 2));

    assertThat(header.isOfOlderRelease()).as(sender).isEqualTo(isOlder);
    assertThat(sentBits(header.features())).isEqualTo(Long.parseLong(bits, 2));
  }

  @Test
  void a_member_of_this_release_that_has_switched_off_every_feature_is_not_older() {
    assertThat(received(sentBits(0)).isOfOlderRelease()).isFalse();
  }

  @Test
  void the_bits_of_the_retired_features_are_sent_whatever_is_switched_off() {
    List<String> retired = List.of("fetched-snapshots", "epochs", "file-lists", "key-limit");

    assertThat(sentBits(Feature.ALL)).isEqualTo(0b1_1110_1101_1110);
    assertThat(sentBits(Feature.allBut(retired))).isEqualTo(0b1_1110_1101_1110);
    assertThat(sentBits(0)).isEqualTo(0b100_1110);
  }
}
