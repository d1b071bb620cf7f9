package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pekkoraft.cluster.formation.FormationState;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.formation.MemberList;
import io.pekkoraft.cluster.formation.Statement;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A connected process cannot send messages in the name of another process. */
@Tag("slow")
class SenderIdentityTest {
  private static final NodeId A = NodeId.of("a");

  @TempDir Path temp;

  /** Collects the warnings about dropped messages. */
  private static final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger =
        (Logger) LoggerFactory.getLogger("io.pekkoraft.transport.MessageFrames");
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    Warnings() {
      start();
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      messages.add(event.getFormattedMessage());
    }

    boolean mentionActor(String actor) {
      return messages.stream().anyMatch(warning -> warning.contains("to " + actor + " "));
    }

    @Override
    public void close() {
      logger.detachAppender(this);
    }
  }

  @ParameterizedTest(name = "connections: {0}")
  @ValueSource(booleans = {true, false})
  void a_client_cannot_impersonate_a_member_or_the_session_of_another_process(boolean connections)
      throws IOException {
    String tcp = "pekko-raft.lane.enabled = " + connections + "\n";
    try (Warnings warnings = new Warnings();
        Systems systems = new Systems(temp, "a")) {
      PekkoRaft member = PekkoRaft.get(systems.start("a", tcp));
      RaftMember counter = member.start("counter", new Counter());
      member.session();
      Systems.count(counter, "first");
      ActorSystem<Void> client =
          systems.start("client", tcp + "pekko-raft.node { id = \"\", data-dir = \"\" }");
      PekkoRaft.get(client).session(); // the session's pings connect the client to a

      String atA = "pekko://" + Systems.NAME + "@127.0.0.1:" + systems.port("a");
      Transport transport = Transport.of(client);
      Systems.await("the client is connected", () -> !connections || transport.isConnected(atA));
      assertThat(warnings.messages).isEmpty();

      Header header = new Header(new GroupIdentity("pekko-raft", "counter", 1), A, 1, 1, A, 1, 1);
      transport
          .recipient(atA, "pekko-raft-counter")
          .tell(new Envelope(header, new Heartbeat(9, 0, 0, 0)));
      transport
          .recipient(atA, "pekko-raft-coordinator-coordination")
          .tell(new Ping(new SessionId(atA, 1), 1, 1, null));
      transport
          .recipient(atA, "raft-formation-counter")
          .tell(
              new Statement(
                  new Identity("pekko-raft", "counter", A, 1),
                  atA,
                  new MemberList(List.of(new MemberList.Entry(A, atA))),
                  FormationState.INITIAL,
                  false));
      for (String actor :
          List.of(
              "pekko-raft-counter",
              "pekko-raft-coordinator-coordination",
              "raft-formation-counter")) {
        Systems.await(
            "the message to " + actor + " is dropped", () -> warnings.mentionActor(actor));
      }
      assertThat(counter.status().toCompletableFuture().join().term()).isLessThan(9);
    }
  }
}
