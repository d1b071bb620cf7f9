package io.pekkoraft.metrics;

import static io.pekkoraft.api.RaftStatus.Role.CANDIDATE;
import static io.pekkoraft.api.RaftStatus.Role.FOLLOWER;
import static io.pekkoraft.api.RaftStatus.Role.LEADER;
import static io.pekkoraft.api.RaftStatus.Role.PRE_CANDIDATE;
import static io.pekkoraft.api.RaftStatus.Role.RECOVERING;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.context.CommandTimes;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.rules.IdentityRule.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GroupMetersTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final GroupMeters meters = new GroupMeters(registry, "shop", "orders", "a");
  private Role role = RECOVERING;

  private void becomes(Role... roles) {
    for (Role next : roles) {
      meters.roleChanged(role, next, 1, "");
      role = next;
    }
  }

  private double count(String name, String tag, String value) {
    return registry.get("pekko.raft." + name).tag(tag, value).counter().count();
  }

  private double nanos(String name, String tag, String value) {
    return registry
        .get("pekko.raft." + name)
        .tag(tag, value)
        .timer()
        .totalTime(TimeUnit.NANOSECONDS);
  }

  private void assertOneMoreElection(String reason, Role... roles) {
    double before = count("elections", "reason", reason);
    becomes(roles);
    assertThat(count("elections", "reason", reason)).as(reason).isEqualTo(before + 1);
  }

  @Test
  void elections_are_counted_by_their_reason() {
    assertOneMoreElection("start", FOLLOWER, PRE_CANDIDATE, CANDIDATE);
    assertOneMoreElection("undecided", PRE_CANDIDATE, CANDIDATE, LEADER);
    meters.leaderKnown(A, 2);
    assertOneMoreElection("stepped_down", FOLLOWER, PRE_CANDIDATE, CANDIDATE, FOLLOWER);
    meters.leaderKnown(B, 3);
    assertOneMoreElection("leader_silent", PRE_CANDIDATE, CANDIDATE, FOLLOWER);
    meters.leaderKnown(B, 4);
    assertOneMoreElection("transfer", CANDIDATE, LEADER);
    role = RECOVERING; // The node rejoins as a new member.
    assertOneMoreElection("start", FOLLOWER, PRE_CANDIDATE, CANDIDATE);
  }

  @Test
  void each_stage_of_a_command_has_a_timer() {
    meters.commandTimed(new CommandTimes(1, 2, 3, 4, 5));
    meters.commandAnswered(6);
    assertThat(List.of("waited", "durable", "replicated", "committed", "applied", "answered"))
        .map(stage -> nanos("command", "stage", stage))
        .containsExactly(1.0, 2.0, 3.0, 4.0, 5.0, 6.0);
  }

  @Test
  void dropped_messages_failed_requests_and_snapshots_are_tagged_by_kind() {
    Header header = new Header(new GroupIdentity("shop", "orders", 1), B, 1, 1, A, 1, 1);
    for (Verdict verdict : Verdict.values()) {
      if (verdict != Verdict.ACCEPT) {
        meters.dropped(header, new Heartbeat(1, 2, 3, 0), verdict);
        assertThat(count("messages.dropped", "verdict", verdict.name().toLowerCase(Locale.ROOT)))
            .isOne();
      }
    }
    meters.requestFailed(new Outcome.NoLeader(""));
    assertThat(count("requests.failed", "outcome", "NoLeader")).isOne();
    meters.snapshotMoved(SnapshotWay.RECEIVED, 100, 7);
    assertThat(nanos("snapshot", "way", "received")).isEqualTo(7);
  }
}
