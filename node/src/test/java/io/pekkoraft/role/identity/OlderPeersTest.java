package io.pekkoraft.role.identity;

import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeat;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static io.pekkoraft.role.RoleUnderTest.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.role.RoleUnderTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a member does and says when it hears a peer of a release older than 0.6.0. */
class OlderPeersTest {
  private static final String REMEDY = "Upgrade all members to 0.6.0 first, or stop all members";

  private final RoleUnderTest node = RoleUnderTest.follower(2);

  private RaftStatus status() {
    List<RaftStatus> answers = new ArrayList<>();
    node.deliver(new NodeCommand.GetStatus(answers::add));
    return answers.getFirst();
  }

  private void hearOlder(NodeId peer) {
    Header header = header(peer, A).features(Header.OLDER_RELEASE).build();
    node.deliver(new Envelope(header, heartbeat(2).build()));
  }

  @Test
  void an_older_leader_is_not_followed_and_raises_one_alarm_with_the_upgrade_step() {
    for (int second = 0; second < 30; second++) {
      hearOlder(B);
      node.elapse(1000);
    }

    assertThat(status().leader()).isNull();
    assertThat(node.sent()).isEmpty();
    assertThat(node.ports.alarms).singleElement().asString().contains("ignores b,", REMEDY);
  }

  @Test
  void the_status_names_an_older_peer_until_it_is_upgraded_or_has_stopped() {
    hearOlder(B);
    hearOlder(C);
    assertThat(status().reason()).contains("ignores b, c,", REMEDY);

    node.restart(B, 101);
    node.from(B, heartbeat(2));
    assertThat(status().leader()).isEqualTo(B);
    assertThat(status().reason()).contains("ignores c,");

    node.elapse(10_000);
    assertThat(status().reason()).doesNotContain("ignores");
  }

  @Test
  void a_peer_that_has_switched_off_every_feature_is_followed() {
    node.features = 0;
    node.from(B, heartbeat(2));
    node.persistAll();

    assertThat(node.sentTo(B, HeartbeatReply.class)).hasSize(1);
    assertThat(node.ports.alarms).isEmpty();
  }

  @Test
  void an_older_member_of_another_group_is_not_reported() {
    Header header =
        header(B, A)
            .group(new GroupIdentity("other", "group", 1))
            .features(Header.OLDER_RELEASE)
            .build();
    node.deliver(new Envelope(header, heartbeat(2).build()));

    assertThat(node.ports.alarms).isEmpty();
  }
}
