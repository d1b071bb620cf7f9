package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the health of a member whose actor does not answer. */
class LastStatusTest {
  private long seconds;
  private boolean ended;
  private final RaftStatus leads =
      new RaftStatus(
          new GroupIdentity("shop", "orders", 1),
          new NodeId("a"),
          RaftStatus.Role.LEADER,
          1,
          new NodeId("a"),
          1,
          1,
          1,
          1,
          1,
          0,
          new Configuration(List.of(new Member(new NodeId("a"), 1, "pekko://shop@a:1"))),
          "");
  private final LastStatus last =
      new LastStatus(leads, () -> TimeUnit.SECONDS.toNanos(seconds), () -> ended);

  private RaftHealth health() {
    return RaftHealth.of(last.silent());
  }

  @Test
  void an_unresponsive_member_is_not_ready_and_counts_as_failed_after_30_seconds() {
    seconds = 1_000; // the 30 seconds start only at the first unanswered status request
    assertThat(health().ready()).isFalse();
    assertThat(health().alive()).isTrue();
    seconds += 29;
    assertThat(health().alive()).isTrue();
    last.update(leads);
    seconds += 29;
    assertThat(health().alive()).isTrue();
    seconds += 30;
    assertThat(health().alive()).isFalse();
  }

  @Test
  void a_member_whose_actor_is_gone_is_not_alive() {
    ended = true;
    assertThat(health().alive()).isFalse();
  }
}
