package io.pekkoraft.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests leader stickiness and the lease that depends on it. Some cases use clock values that
 * overflow.
 */
class TimeRulesTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, 5_000, Long.MAX_VALUE - 500, Long.MIN_VALUE})
  void no_vote_is_granted_to_another_candidate_until_leader_stickiness_has_expired(long until) {
    long others = until - 500;
    assertThat(StickinessRule.permits(B, A, until, others, until - 1)).isFalse();
    assertThat(StickinessRule.permits(B, A, until, others, until)).isTrue();
    assertThat(StickinessRule.permits(B, null, until, others, until - 1)).isFalse();
    assertThat(StickinessRule.permits(A, A, until, others, until - 1))
        .isTrue(); // the candidate is the last leader
    assertThat(StickinessRule.permits(A, A, until, others, others - 1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, Long.MAX_VALUE - 500, Long.MIN_VALUE})
  void a_lease_ends_before_any_voter_may_vote(long sent) {
    long lease = LeaderLease.durationNanos(1_000, 0.1);
    assertThat(lease).isEqualTo(818);
    assertThat(LeaderLease.holds(sent, sent + lease - 1, lease)).isTrue();
    assertThat(LeaderLease.holds(sent, sent + lease, lease)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, Long.MAX_VALUE - 500, Long.MIN_VALUE})
  void the_lease_is_shorter_if_a_voter_promises_a_shorter_stickiness_period(long sent) {
    long lease = LeaderLease.durationNanos(3_000, 0.1);
    long proven = LeaderLease.provenNanos(sent, 1_000, 3_000, 0.1);
    assertThat(LeaderLease.holds(proven, sent + 817, lease)).isTrue();
    assertThat(LeaderLease.holds(proven, sent + 818, lease)).isFalse();
    assertThat(LeaderLease.provenNanos(sent, 9_000, 3_000, 0.1)).isEqualTo(sent);
    assertThat(LeaderLease.holds(LeaderLease.provenNanos(sent, 0, 3_000, 0.1), sent, lease))
        .isFalse();
  }

  /**
   * In the worst case, the leader's clock is slow and the voter's is fast, each by the maximum
   * drift.
   */
  @Test
  void the_lease_allows_for_the_drift_of_both_clocks() {
    long lease = LeaderLease.durationNanos(1_000_000, 0.1);
    double leaseInTrueTime = lease / 0.9;
    double stickinessInTrueTime = 1_000_000 / 1.1;
    assertThat(leaseInTrueTime).isLessThanOrEqualTo(stickinessInTrueTime);
  }
}
