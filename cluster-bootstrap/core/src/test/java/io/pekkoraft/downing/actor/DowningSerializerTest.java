package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks the message sizes that {@code docs/internals/downing.md} states. */
class DowningSerializerTest {
  private static final ClusterNode NODE = new ClusterNode("pekko://shopping@10.100.20.30:17355", 1);

  private static byte[] bytes(DowningMessage message) {
    return new DowningSerializer().toBinary(new DowningEnvelope(NODE.address(), false, message));
  }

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
                    true,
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
                    NODE,
                    1,
                    1,
                    400_000_000,
                    "",
                    List.of(),
                    true,
                    false,
                    false,
                    List.of(),
                    List.of())))
        .hasSizeLessThan(120);
  }
}
