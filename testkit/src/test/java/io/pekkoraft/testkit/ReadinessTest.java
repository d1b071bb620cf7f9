package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * A rolling restart moves on to the next member as soon as the restarted one reports that it is
 * ready. So a member must not report that it is ready until it has caught up.
 */
class ReadinessTest {
  private final Cluster cluster = Cluster.of(3);
  private final String leader = cluster.awaitLeader();
  private final String follower = cluster.others(leader).get(0);

  private RaftHealth health() {
    return RaftHealth.of(cluster.status(follower));
  }

  private void awaitReady() {
    cluster.await("it is ready", Duration.ofSeconds(5), () -> health().ready());
  }

  @Test
  void a_restarted_member_is_ready_only_after_applying_the_missed_entries() {
    awaitReady();
    cluster.crash(follower);
    cluster.commit(leader);
    Hold<AppendEntries> entries = cluster.holdTo(AppendEntries.class, follower);
    cluster.start(follower);
    cluster.elapse(3_000);
    assertThat(cluster.status(follower).leader()).isNotNull();
    assertThat(health().reason()).contains("has not caught up");

    cluster.holdStateMachine(follower);
    entries.end();
    entries.releaseAll();
    cluster.elapse(1_000);
    assertThat(cluster.status(follower).durableIndex()).isEqualTo(cluster.appliedIndex(leader));
    assertThat(health().ready()).isFalse();

    cluster.releaseStateMachine(follower);
    awaitReady();
    assertThat(cluster.appliedIndex(follower)).isEqualTo(cluster.appliedIndex(leader));
  }

  @Test
  void a_member_that_falls_behind_is_alive_and_not_ready() {
    awaitReady();
    cluster.holdStateMachine(follower);
    cluster.commit(leader);
    cluster.elapse(3_000);
    assertThat(health().alive()).isTrue();
    assertThat(health().reason()).contains(" ms old");

    cluster.releaseStateMachine(follower);
    awaitReady();
  }
}
