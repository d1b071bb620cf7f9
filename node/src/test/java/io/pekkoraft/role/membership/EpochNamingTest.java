package io.pekkoraft.role.membership;

import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static io.pekkoraft.role.RoleUnderTest.GROUP;
import static io.pekkoraft.role.replication.ReplicationTest.accept;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.Messages;
import io.pekkoraft.role.RoleUnderTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when a leader writes the epoch to the log, and when effects wait for that entry. The id of
 * an effect is derived from the epoch. Most tests report a state that lacks the epoch, as in a
 * group that an earlier release has formed.
 */
class EpochNamingTest {

  private final RoleUnderTest leader = RoleUnderTest.leader(1);

  @BeforeEach
  void commitFirstEntry() {
    accept(leader, B);
    assertThat(leader.state().commitIndex()).isEqualTo(1);
  }

  private void answers(NodeId member) {
    leader.from(
        member,
        heartbeatReply(leader.state().term())
            .sentNanos(leader.ports.now)
            .matchIndex(1)
            .lastIndex(1)
            .appliedIndex(1));
  }

  private void applied(long epoch, boolean withEffect) {
    leader.deliver(
        Messages.applied(1)
            .effectIndex(withEffect ? 1 : 0)
            .epoch(epoch)
            .needsEpoch(withEffect)
            .build());
    leader.beat(2);
  }

  private List<SessionRequest> appended() {
    return leader.log().stream()
        .skip(1) // the entry that opens the log
        .filter(entry -> entry.kind() == LogEntry.Kind.SESSION)
        .map(entry -> SessionEntry.ofPayload(entry.payload()).request())
        .toList();
  }

  @Test
  void the_first_entry_of_a_log_names_the_epoch() {
    assertThat(leader.log())
        .extracting(entry -> SessionEntry.ofPayload(entry.payload()).request())
        .containsExactly(new SessionRequest.NameEpoch(1, GROUP.incarnation()));
  }

  @Test
  void the_epoch_is_written_only_when_needed_and_effects_wait_for_it() {
    answers(B);
    answers(C);
    applied(0, false);
    applied(GROUP.incarnation(), true);
    assertThat(appended()).isEmpty();
    int carried = leader.ports.carried;

    applied(GROUP.incarnation() + 1, true);

    assertThat(appended()).containsExactly(new SessionRequest.NameEpoch(2, GROUP.incarnation()));
    assertThat(leader.ports.carried).isEqualTo(carried).isPositive();
  }

  @Test
  void a_silent_member_does_not_delay_the_epoch() {
    silenceC();

    applied(0, true);

    assertThat(appended()).containsExactly(new SessionRequest.NameEpoch(1, GROUP.incarnation()));
    assertThat(leader.ports.carried).isZero();
  }

  private void silenceC() {
    answers(C);
    for (int i = 0; i < 100; i++) {
      answers(B);
      leader.beat(1);
    }
  }
}
