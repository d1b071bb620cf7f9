package io.pekkoraft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.transport.RemotingCheck;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that Artery delivers the largest messages that the size settings allow. A check at startup
 * rejects settings that would allow larger messages.
 */
@Tag("slow")
class FramesTest {
  private static final int MOST = Transport.MAX_BYTES;
  private static final int ENTRIES = 4096;
  private static final int MOST_BYTES = MOST - (8 << 10);
  private static final int MOST_APPEND_BYTES = MOST_BYTES - 8 * ENTRIES;

  private static final String LONG_NAME = "n".repeat(64);
  private static final Header HEADER =
      new Header(
          new GroupIdentity(LONG_NAME, LONG_NAME, -1),
          NodeId.of(LONG_NAME),
          -1,
          -1,
          NodeId.of(LONG_NAME),
          -1,
          -1);

  private static final String ACTOR = "pekko-raft-shop";

  private ActorSystem sending;
  private ActorSystem receiving;
  private TestKit receiver;
  private Transport.Recipient remote;

  @BeforeEach
  void start() {
    sending = system("sending");
    receiving = system("receiving");
    receiver = new TestKit(receiving);
    var unused =
        Transport.of(Adapter.toTyped(receiving))
            .start(
                Behaviors.receiveMessage((Envelope envelope) -> {
                  receiver.getRef().tell(envelope, ActorRef.noSender());
                  return Behaviors.same();
                }),
                ACTOR,
                Props.empty(),
                Envelope.class,
                envelope -> address(sending));
    remote = Transport.of(Adapter.toTyped(sending)).recipient(address(receiving), ACTOR);
  }

  private static String address(ActorSystem system) {
    return ((ExtendedActorSystem) system).provider().getDefaultAddress().toString();
  }

  private static ActorSystem system(String name) {
    ActorSystem system =
        ActorSystem.create(
            name,
            ConfigFactory.parseString(
                    """
                    pekko.loglevel = OFF
                    pekko.actor.provider = remote
                    pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    pekko-raft.lane.enabled = off
                    """)
                .withFallback(ConfigFactory.load()));
    Transport.open(Adapter.toTyped(system), null);
    return system;
  }

  @AfterEach
  void end() {
    TestKit.shutdownActorSystem(sending);
    TestKit.shutdownActorSystem(receiving);
  }

  private static NodeSettings settings(int appendBytes, int commandBytes, int partBytes) {
    NodeSettings s = NodeSettings.DEFAULTS;
    return new NodeSettings(
        s.heartbeatInterval(),
        s.electionTimeout(),
        s.driftBound(),
        ENTRIES,
        appendBytes,
        s.maxInflightAppends(),
        commandBytes,
        Transport.MAX_BYTES,
        s.retainedLogBytes(),
        partBytes);
  }

  private void checkSizes(NodeSettings settings) {
    RemotingCheck.checkSizes(Adapter.toTyped(sending), settings, "shop");
  }

  private void refuses(String key, NodeSettings settings) {
    assertThatThrownBy(() -> checkSizes(settings)).hasMessageContaining("pekko-raft." + key);
  }

  @Test
  void messages_of_the_largest_allowed_sizes_arrive() {
    checkSizes(settings(MOST_APPEND_BYTES, MOST_BYTES, MOST_BYTES));
    refuses("max-append-bytes", settings(MOST_APPEND_BYTES + 1, 1, 1));
    refuses("max-command-bytes", settings(1, MOST_BYTES + 1, 1));
    refuses("snapshot-part-bytes", settings(1, 1, MOST_BYTES + 1));

    List<PeerMessage> messages =
        List.of(
            append(ENTRIES, MOST_APPEND_BYTES),
            append(1, MOST_BYTES),
            new ForwardProposal(1L << 61, 1L << 61, new Bytes(new byte[MOST_BYTES])),
            new ForwardProposal(1L << 61, forwarded(1024, MOST_APPEND_BYTES)),
            new ForwardReply(
                1L << 61, 1L << 61, new Outcome.Committed(1L << 61, new byte[MOST_APPEND_BYTES])),
            new InstallSnapshot(
                1L << 61, snapshot(), 1L << 61, new Bytes(new byte[MOST_BYTES]), -1, 1L << 61));
    for (PeerMessage message : messages) {
      remote.tell(new Envelope(HEADER, message));
      assertThat(
              receiver.expectMsgClass(Duration.ofSeconds(30), Envelope.class).message().getClass())
          .isEqualTo(message.getClass());
    }
  }

  @Test
  void a_message_is_lost_if_it_exceeds_the_limit_of_the_startup_check() {
    refuses("max-command-bytes", settings(1, MOST, 1));

    remote.tell(new Envelope(HEADER, append(1, MOST)));
    Envelope next = new Envelope(HEADER, new Heartbeat(1, 2, 3, 0));
    remote.tell(next);
    assertThat(receiver.expectMsgClass(Duration.ofSeconds(30), Envelope.class)).isEqualTo(next);
  }

  private static List<Forwarded> forwarded(int count, int bytes) {
    return LongStream.range(0, count)
        .mapToObj(i ->
            new Forwarded(
                (1L << 61) + i, new Bytes(new byte[bytes / count]), LogEntry.Kind.COMMAND))
        .toList();
  }

  /**
   * Builds an append in which every entry is marked as a request that the receiver has forwarded.
   */
  private static AppendEntries append(int count, int bytes) {
    long term = 1L << 61;
    long index = 1L << 61;
    List<LogEntry> entries = new ArrayList<>();
    List<Placed> placed = new ArrayList<>();
    long hash = ChainHash.EMPTY;
    for (int i = 1; i <= count; i++) {
      byte[] payload = new byte[bytes / count];
      LogEntry entry = LogEntry.following(hash, index + i, term, LogEntry.Kind.COMMAND, payload);
      hash = entry.hash();
      entries.add(entry);
      placed.add(new Placed(index + i, index + i));
    }
    return new AppendEntries(
        term,
        new EntrySlice(new LogPosition(1, index), ChainHash.EMPTY, entries),
        index,
        -1,
        index,
        index,
        placed);
  }

  private static SnapshotDescriptor snapshot() {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      members.add(
          new Member(
              NodeId.of(i + LONG_NAME.substring(1)),
              -1,
              "pekko://shop@" + "h".repeat(255) + ":65535"));
    }
    return new SnapshotDescriptor(
        new LogPosition(1L << 61, 1L << 61),
        -1,
        new Configuration(members),
        "f".repeat(255),
        1L << 61,
        "0".repeat(128));
  }
}
