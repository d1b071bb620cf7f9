package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Heartbeat;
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
    Header header = header(B, A).fromLife(bootId).features(features).build();
    leader.deliver(
        new Envelope(
            header,
            heartbeatReply(leader.state().term())
                .sentNanos(leader.ports.now)
                .matchIndex(1)
                .lastIndex(1)
                .appliedIndex(1)
                .resultHash(99)
                .build()));
    leader.forgetSent();
    leader.beat(1);
    return leader.lastTo(B, Heartbeat.class).results();
  }

  @Test
  void result_hashes_are_sent_only_to_a_member_that_supports_them() {
    leader.ports.results().add(leader.state().log().entry(1), 7, true);

    assertThat(resultsSentTo(100, Feature.ALL)).isNotEmpty();
    assertThat(resultsSentTo(101, Feature.RUNNING_RESULTS.removeFrom(Feature.ALL))).isEmpty();
    assertThat(resultsSentTo(102, Feature.ALL)).isNotEmpty();
  }

  @Test
  void a_disabled_feature_is_left_out_of_the_feature_bits() {
    assertThat(Feature.SLEEP.isIn(Feature.ALL)).isTrue();
    assertThat(Feature.SLEEP.isIn(Feature.allBut(List.of("sleep", "of-another-version"))))
        .isFalse();
  }
}
