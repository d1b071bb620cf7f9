package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MessageFramesTest {
  private static final String AT_B = "pekko://shop@10.0.0.2:2551";
  private static final String AT_C = "pekko://shop@10.0.0.3:2551";

  private final ActorTestKit kit =
      ActorTestKit.create("shop", ConfigFactory.parseString("pekko.loglevel = OFF"));
  private final Drops drops = new Drops();
  private final MessageFrames messages = new MessageFrames(kit.system(), drops);
  private final TestProbe<Object> member = kit.createTestProbe(Object.class);

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private void listen(Map<NodeId, String> listed) {
    messages.receive(
        "member", member.ref(), Envelope.class, envelope -> listed.get(envelope.header().from()));
  }

  private static Envelope heartbeat(String from, long term) {
    Header header =
        new Header(
            new GroupIdentity("shop", "orders", 1),
            NodeId.of(from),
            1,
            2,
            NodeId.of("a"),
            3,
            Header.UNKNOWN_LIFE);
    return new Envelope(header, new Heartbeat(term, 2, 3, 0));
  }

  private ByteBuffer frame(Object message) {
    byte[] head = messages.head("member", message);
    byte[] body = messages.body(message).toArray();
    return ByteBuffer.allocate(head.length + body.length).put(head).put(body).flip();
  }

  @Test
  void messages_are_accepted_only_from_the_known_address_of_their_sender() {
    listen(Map.of(NodeId.of("b"), AT_B, NodeId.of("c"), AT_C));
    messages.deliver(AT_C, frame(heartbeat("b", 1)));
    messages.deliver(AT_B, frame(heartbeat("d", 2))); // an unknown member
    messages.deliver(AT_B, frame(heartbeat("b", 3)));
    assertThat(member.receiveMessage()).isEqualTo(heartbeat("b", 3));
    assertThat(drops.count(Transport.Drop.OTHER_PROCESS)).isEqualTo(2);
  }

  @Test
  void a_message_of_the_wrong_type_for_its_actor_is_rejected() {
    listen(Map.of(NodeId.of("b"), AT_B));
    ListenAddress place = new ListenAddress("10.0.0.2", 1, Secret.random(new Random(1)));
    assertThatThrownBy(
            () -> messages.deliver(AT_B, frame(new ListenAddressStatement(AT_B, place, true))))
        .isInstanceOf(MalformedBytesException.class);
  }
}
