package io.pekkoraft.role.context;

import static io.pekkoraft.role.Messages.appendAccepted;
import static io.pekkoraft.role.Messages.appendRefused;
import static io.pekkoraft.role.Messages.header;
import static io.pekkoraft.role.Messages.heartbeatReply;
import static io.pekkoraft.role.RoleUnderTest.A;
import static io.pekkoraft.role.RoleUnderTest.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.VoteVerdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rule "updated on stable storage before responding" (Raft, Figure 2). */
class OutboxTest {
  private static final PeerMessage ACKNOWLEDGED_5 =
      appendAccepted(3).previousIndex(4).index(5).build();
  private static final PeerMessage ACKNOWLEDGED_7 =
      appendAccepted(3).previousIndex(6).index(7).build();
  private static final PeerMessage REFUSED =
      appendRefused(3).previousIndex(9).index(7).conflictTerm(1).build();

  private final Outbox outbox = new Outbox();

  private void send(PeerMessage message, long recorded, long durable) {
    outbox.add(new Envelope(header(A, B).fromLife(1).build(), message), recorded, durable);
  }

  private List<PeerMessage> flushed() {
    List<PeerMessage> flushed = new ArrayList<>();
    outbox.flush(envelope -> flushed.add(envelope.message()));
    return flushed;
  }

  @Test
  void only_messages_that_promise_durability_wait_for_earlier_writes() {
    PeerMessage heartbeat = heartbeatReply(3).build();
    send(ACKNOWLEDGED_5, 2, 0);
    send(heartbeat, 2, 0);
    send(REFUSED, 2, 0);
    assertThat(flushed()).containsExactly(heartbeat, REFUSED);
    outbox.durable(1);
    assertThat(flushed()).isEmpty();
    outbox.durable(2);
    assertThat(flushed()).containsExactly(ACKNOWLEDGED_5);
    assertThat(flushed()).isEmpty();
  }

  @Test
  void a_pending_acknowledgement_is_dropped_when_its_entries_are_truncated() {
    send(ACKNOWLEDGED_5, 1, 0);
    send(ACKNOWLEDGED_7, 1, 0);
    outbox.truncatedFrom(6);
    outbox.durable(1);
    assertThat(flushed()).containsExactly(ACKNOWLEDGED_5);
  }

  @Test
  void a_pending_acknowledgement_is_dropped_when_the_term_advances() {
    PeerMessage vote = new VoteReply(4, VoteVerdict.GRANT);
    send(ACKNOWLEDGED_5, 1, 0);
    send(vote, 1, 0);
    outbox.termAdvanced(4);
    outbox.durable(1);
    assertThat(flushed()).containsExactly(vote);
  }

  @Test
  void a_cleared_outbox_sends_nothing() {
    send(ACKNOWLEDGED_5, 1, 0);
    send(REFUSED, 1, 0);
    outbox.clear();
    outbox.durable(1);
    assertThat(flushed()).isEmpty();
  }
}
