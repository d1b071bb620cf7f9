package io.pekkoraft.coordination.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.coordination.Pong;
import io.pekkoraft.coordination.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which replies a process's session with the coordination group trusts. Replies come from the
 * coordinator, which is the actor that runs on that group's leader and grants leases. In these
 * tests the local member is in epoch 5, and its log lists only member b.
 */
class OwnGroupTest {
  private final OwnGroup own = new OwnGroup(() -> 5, "b"::equals);

  private static CoordinatorReply reply(String from, long epoch) {
    long counter = (epoch << 48) + 1;
    SessionId session = new SessionId("here", 1);
    return new CoordinatorReply(
        from,
        new Pong(session, 1, counter, 0, 0, 0, 0, List.of(), List.of(), List.of(), List.of()));
  }

  @Test
  void an_unknown_coordinator_of_another_epoch_is_not_trusted() {
    assertThat(own.mayHaveSent(reply("a", 4))).isFalse();
  }

  @Test
  void a_new_member_of_the_same_epoch_is_trusted_before_the_local_log_lists_it() {
    assertThat(own.mayHaveSent(reply("a", 5))).isTrue();
  }

  @Test
  void a_known_member_is_trusted_in_any_epoch_because_the_local_member_may_be_outdated() {
    assertThat(own.mayHaveSent(reply("b", 6))).isTrue();
    assertThat(own.mayHaveSent(reply("b", 3))).isTrue();
  }

  @Test
  void a_process_without_an_epoch_trusts_every_coordinator() {
    assertThat(OwnGroup.UNKNOWN.mayHaveSent(reply("a", 4))).isTrue();
  }
}
