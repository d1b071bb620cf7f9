package io.pekkoraft.role.context;

import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.terms;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.Introduction;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.role.RoleUnderTest;
import org.junit.jupiter.api.Test;

/**
 * Tests which boot id a member uses to address a peer, when the peer's messages from before and
 * after a restart arrive out of order.
 */
class PeerBootIdsTest {
  private final RoleUnderTest node = RoleUnderTest.follower(1, terms(1));

  @Test
  void a_peers_current_boot_id_is_used_again_after_a_late_message_from_its_earlier_run() {
    node.restart(B, 200);
    node.from(B, heartbeat(1).sentNanos(1));
    node.restart(B, 100); // a delayed message from an earlier, unknown run
    node.from(B, heartbeat(1));

    node.restart(B, 200);
    node.forgetSent();
    node.from(B, heartbeat(1).sentNanos(2));

    assertThat(node.sentOf(HeartbeatReply.class)).hasSize(1);
    assertThat(node.sentOf(HeartbeatReply.class).get(0).header().toLife()).isEqualTo(200);
  }

  private void hear(long bootId) {
    node.restart(B, bootId);
    node.from(B, heartbeat(1));
  }

  @Test
  void two_alternating_boot_ids_are_reported_as_a_duplicate_process_only_after_thirty_seconds() {
    hear(100);
    for (int i = 0; i < 4; i++) {
      node.elapse(1_000);
      hear(200);
      node.elapse(6_000);
      hear(100);
    }
    node.elapse(3_500);
    hear(200);
    assertThat(node.ports.alarms).isEmpty();

    node.elapse(3_500);
    hear(100);
    assertThat(node.ports.alarms).singleElement().asString().contains("two processes");
  }

  @Test
  void a_message_to_an_old_boot_id_is_answered_with_the_current_one() {
    Header header = node.headerFrom(B);
    node.deliver(
        new Envelope(
            header(B, header.to()).group(header.group()).toLife(77).build(), heartbeat(5).build()));

    assertThat(node.state().term()).isEqualTo(1);
    assertThat(node.sentOf(OtherLife.class)).hasSize(1);
  }

  @Test
  void a_lagging_member_replies_to_the_new_incarnation_of_a_peer() {
    Header header = node.headerFrom(B);
    node.deliver(
        new Envelope(
            header(B, header.to())
                .group(header.group())
                .fromIncarnation(9)
                .fromLife(300)
                .toLife(77)
                .build(),
            new Introduction(5, new LogPosition(5, 9))));

    assertThat(node.sentOf(OtherLife.class))
        .singleElement()
        .extracting(answer -> answer.header().toIncarnation())
        .isEqualTo(9L);
  }

  @Test
  void a_message_from_another_incarnation_does_not_change_the_known_boot_id() {
    node.restart(B, 200);
    node.from(B, heartbeat(1).sentNanos(1));
    Header header = node.headerFrom(B);
    node.deliver(
        new Envelope(
            header(B, header.to())
                .group(header.group())
                .fromIncarnation(9)
                .fromLife(300)
                .toLife(77)
                .build(),
            heartbeat(1).build()));

    assertThat(node.runtime.bootIdOf(B)).isEqualTo(200);
  }

  @Test
  void the_number_of_remembered_peers_is_bounded() {
    PeerBootIds bootIds = new PeerBootIds();
    for (int i = 0; i < 10_000; i++) {
      bootIds.heard(io.pekkoraft.log.NodeId.of("stranger-" + i), 1, i + 1, 0, 0);
    }

    assertThat(bootIds.size()).isLessThanOrEqualTo(64);
  }
}
