package io.pekkoraft.role;

import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a leader uses only the features that each follower supports. */
class FeatureTest {
  private final RoleUnderTest leader = RoleUnderTest.leader(1);

  /**
   * Lets follower B report a hash of its command results that differs from the leader's hash.
   * Returns the result hashes in the leader's next heartbeat to B.
   */
  private List<Integer> resultsSentTo(long bootId, long features) {
    Header header = new Header(GROUP, B, 1, bootId, A, 1, RoleUnderTest.OWN_BOOT_ID, features);
    leader.deliver(
        new Envelope(
            header,
            new HeartbeatReply(
                leader.state().term(), leader.ports.now, 1, 1, 0, 1, 0, 0, 0, 1, 99, 0)));
    leader.forgetSent();
    leader.beat(1);
    return leader.lastTo(B, Heartbeat.class).results();
  }

  @Test
  void result_hashes_are_sent_only_to_a_member_that_supports_them() {
    leader.deliver(new NodeCommand.Applied(1, 0, 0, 0, 1, new int[] {7}));

    assertThat(resultsSentTo(100, Feature.ALL)).hasSize(1);
    assertThat(resultsSentTo(101, 0)).isEmpty();
    assertThat(resultsSentTo(102, Feature.ALL)).hasSize(1);
  }

  @Test
  void a_member_of_an_earlier_release_gets_cumulative_hashes_instead_of_one_per_result() {
    leader.deliver(new NodeCommand.Applied(1, 0, 0, 0, 1, new int[] {7}));

    assertThat(resultsSentTo(100, Feature.ALL)).containsExactly(7);
    assertThat(resultsSentTo(101, Feature.SINGLE_RESULTS.removeFrom(Feature.ALL)))
        .containsExactly((int) (7L * 0x9E3779B1L + 1));
  }

  @Test
  void a_disabled_feature_is_left_out_of_the_feature_bits() {
    assertThat(Feature.RESULTS.isIn(Feature.ALL)).isTrue();
    assertThat(Feature.RESULTS.isIn(Feature.allBut(List.of("results", "of-another-version"))))
        .isFalse();
  }
}
