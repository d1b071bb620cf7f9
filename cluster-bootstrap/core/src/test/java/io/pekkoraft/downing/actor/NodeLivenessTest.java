package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.ClusterNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link NodeLiveness} with a fake transport. After a crash, the fake reports that the node's
 * address refuses connections. Like the real transport, it keeps reporting this until a new
 * connection succeeds.
 */
class NodeLivenessTest {
  private final ClusterNode first = new ClusterNode("a", 1);
  private final ClusterNode restarted = new ClusterNode("a", 2);
  private long bootId;
  private boolean refuses;
  private final NodeLiveness liveness = new NodeLiveness(address -> bootId, address -> refuses);

  private void connect(long newBootId, ClusterNode admitted) {
    bootId = newBootId;
    refuses = false;
    liveness.observe(List.of(admitted));
  }

  private void crash() {
    bootId = 0;
    refuses = true;
  }

  @Test
  void the_crash_of_a_node_is_not_attributed_to_its_successor_at_the_same_address() {
    connect(11, first);
    crash();
    liveness.observe(List.of(first, restarted));
    assertThat(liveness.of(first)).isEqualTo(Sign.REFUSES);
    assertThat(liveness.of(restarted)).isEqualTo(Sign.NONE);

    connect(22, restarted);
    assertThat(liveness.of(first)).isEqualTo(Sign.REPLACED);
    assertThat(liveness.of(restarted)).isEqualTo(Sign.ANSWERS);

    crash();
    assertThat(liveness.of(restarted)).isEqualTo(Sign.REFUSES);
  }
}
