package io.pekkoraft.coordination.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.coordination.Pong;
import io.pekkoraft.coordination.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which coordinators a session believes, if its own member is in epoch 5 and knows only b. */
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
  void the_leftover_of_another_restore_is_not_believed() {
    assertThat(own.mayHaveSent(reply("a", 4))).isFalse();
  }

  @Test
  void a_new_member_is_believed_before_the_own_log_has_it() {
    assertThat(own.mayHaveSent(reply("a", 5))).isTrue();
  }

  @Test
  void a_member_of_an_earlier_release_is_believed_whatever_its_counter_is() {
    assertThat(own.mayHaveSent(reply("b", 0))).isTrue();
    assertThat(own.mayHaveSent(reply("b", 3))).isTrue();
  }

  @Test
  void a_process_that_knows_no_epoch_believes_everybody() {
    assertThat(OwnGroup.UNKNOWN.mayHaveSent(reply("a", 4))).isTrue();
  }
}
