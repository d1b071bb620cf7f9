package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DowningSerializerTest {
  private static final ClusterNode NODE = new ClusterNode("pekko://shopping@10.100.20.30:17355", 1);
  private static final String ONE = "0100000000000000";
  private static final String ENVELOPE = "016100" + ONE + "0161" + ONE;
  private static final String OLD_REPORT = ENVELOPE + "01" + ONE + "0000010000000000";
  private static final String OLD_VERDICT = ENVELOPE + "02" + ONE + "640000";

  private static byte[] bytes(DowningMessage message) {
    return new DowningSerializer().toBinary(new DowningEnvelope(NODE.address(), false, message));
  }

  /** {@code docs/internals/downing.md} states this size. */
  @Test
  void renewing_a_node_lease_in_a_cluster_of_fifty_nodes_takes_a_few_hundred_bytes() {
    List<Long> members = LongStream.rangeClosed(1, 50).boxed().toList();
    assertThat(
            bytes(
                new Report(
                    NODE,
                    1,
                    1,
                    false,
                    false,
                    true,
                    false,
                    null,
                    members,
                    List.of(),
                    List.of(),
                    false,
                    List.of(),
                    List.of(),
                    HandOff.OPEN,
                    List.of(),
                    List.of(),
                    false)))
        .hasSizeBetween(480, 520);
    assertThat(
            bytes(
                new Verdict(
                    NODE, 1, 1, 400_000_000, "", List.of(), false, false, List.of(), List.of())))
        .hasSizeLessThan(120);
  }

  /**
   * The bodies of these messages are those of 0.3.0 and 0.4.0, and of a report of 0.3.0 that a
   * member of 0.6.0 has relayed.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        OLD_REPORT,
        OLD_REPORT + "01000000",
        OLD_REPORT + "0000000000000000",
        OLD_VERDICT,
        OLD_VERDICT + "0100"
      })
  void a_message_of_a_release_before_0_6_0_is_refused_with_the_upgrade_step(String body) {
    Output frame = new Output(256);
    Frame.begin(frame, (byte) 'd', 1);
    frame.writeBytes(HexFormat.of().parseHex(body));
    Frame.seal(frame);
    assertThatThrownBy(() -> new DowningSerializer().fromBinary(frame.toBytes(), "downing"))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageContaining("Upgrade all processes to 0.6.0 first");
  }
}
