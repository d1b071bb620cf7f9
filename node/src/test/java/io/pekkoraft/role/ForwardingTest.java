package io.pekkoraft.role;

import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import org.junit.jupiter.api.Test;

/**
 * Tests that a forwarded request takes effect at most once, even if messages are duplicated or
 * reordered.
 */
class ForwardingTest {
  private static final ForwardProposal FORWARD =
      new ForwardProposal(2, 1, new Bytes(new byte[] {1}));

  @Test
  void a_duplicated_request_is_appended_once() {
    RoleUnderTest node = RoleUnderTest.leader(1);
    long before = node.state().log().lastIndex();
    node.from(B, FORWARD);
    node.from(B, FORWARD);

    assertThat(node.state().log().lastIndex()).isEqualTo(before + 1);
  }

  @Test
  void a_late_duplicate_of_a_refused_request_is_not_appended() {
    RoleUnderTest node = RoleUnderTest.follower(1, terms(1));
    node.from(B, FORWARD);
    assertThat(node.lastOutcomeTo(B)).isInstanceOf(Outcome.NotLeader.class);

    node.win();
    long before = node.state().log().lastIndex();
    node.from(B, FORWARD);

    assertThat(node.state().log().lastIndex()).isEqualTo(before);
  }

  @Test
  void a_request_is_appended_only_in_the_term_in_which_it_was_forwarded() {
    RoleUnderTest node = RoleUnderTest.leader(2); // leads term 3
    long before = node.state().log().lastIndex();
    node.from(B, FORWARD);

    assertThat(node.lastOutcomeTo(B)).isEqualTo(new Outcome.NotLeader(A));
    assertThat(node.state().log().lastIndex()).isEqualTo(before);
  }

  @Test
  void a_deposed_leader_does_not_refuse_the_duplicate_of_an_appended_request() {
    RoleUnderTest node = RoleUnderTest.leader(1);
    node.from(B, FORWARD);
    node.from(B, heartbeat(node.state().term() + 1)); // deposed
    node.from(B, FORWARD);

    assertThat(node.sentTo(B, ForwardReply.class))
        .flatExtracting(ForwardReply::outcomes)
        .extracting(Answered::outcome)
        .singleElement()
        .isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void reordered_requests_are_all_appended() {
    RoleUnderTest node = RoleUnderTest.leader(1);
    long before = node.state().log().lastIndex();
    for (long id : new long[] {5, 3, 4, 1, 2, 200, 6}) {
      node.from(B, new ForwardProposal(2, id, new Bytes(new byte[] {1})));
    }

    assertThat(node.state().log().lastIndex()).isEqualTo(before + 7);
  }

  @Test
  void a_restarted_sender_may_reuse_request_ids() {
    RoleUnderTest node = RoleUnderTest.leader(1);
    long before = node.state().log().lastIndex();
    node.from(B, FORWARD);
    node.restart(B, 777);
    node.from(B, FORWARD);
    node.restart(B, 100);
    node.from(B, FORWARD); // a duplicate of the first request

    assertThat(node.state().log().lastIndex()).isEqualTo(before + 2);
  }

  @Test
  void a_former_leader_does_not_name_itself_as_the_leader() {
    RoleUnderTest node = RoleUnderTest.leader(1);
    node.beat(10); // no majority answered
    node.forgetSent();
    node.from(B, FORWARD);

    assertThat(node.lastOutcomeTo(B))
        .isEqualTo(new Outcome.NotLeader(null))
        .isNotEqualTo(new Outcome.NotLeader(A));
  }
}
