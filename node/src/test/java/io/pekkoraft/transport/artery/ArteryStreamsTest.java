package io.pekkoraft.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Connects two actor systems through a TCP relay, so that the test can observe Artery's
 * connections.
 */
@Tag("slow")
@Tag("pekko-internals")
class ArteryStreamsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** With these settings, a second stream failure would terminate the actor system. */
  private static final Config REMOTING =
      ConfigFactory.parseString(
          """
          pekko {
            loglevel = OFF
            actor.provider = remote
            remote.use-unsafe-remote-features-outside-cluster = on
            # The test closes each connection as soon as it is open, so all heartbeats can be lost.
            remote.watch-failure-detector.acceptable-heartbeat-pause = 1h
            remote.artery {
              canonical { hostname = "127.0.0.1", port = 0 }
              bind.bind-timeout = 30s
              advanced { outbound-max-restarts = 1, outbound-restart-timeout = 1h }
            }
          }
          """);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final ServerSocket relay = new ServerSocket(0, 50, LOOPBACK);
  private final ActorTestKit own = ActorTestKit.create("own", REMOTING);
  private final ActorTestKit peer =
      ActorTestKit.create(
          "peer",
          ConfigFactory.parseString(
                  "pekko.remote.artery { bind.port = 0, canonical.port = %d }"
                      .formatted(relay.getLocalPort()))
              .withFallback(REMOTING));

  ArteryStreamsTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    own.shutdownTestKit();
    peer.shutdownTestKit();
    relay.close();
    threads.shutdown();
  }

  @Test
  void closed_connections_are_replaced_without_a_quarantine_or_a_lost_watch() throws Exception {
    var unused = threads.submit(this::accept);
    ArteryStreams streams = new ArteryStreams(artery(own));
    ActorRef<String> watched = peer.spawn(Behaviors.receiveMessage(any -> Behaviors.stopped()));
    TestProbe<String> watcher = own.createTestProbe();
    own.spawn(
        Behaviors.<String>setup(context -> {
          context.watchWith(remote(watched), "terminated");
          return Behaviors.monitor(String.class, watcher.ref(), Behaviors.ignore());
        }));

    for (int round = 0; round < 4; round++) {
      awaitDelivery();
      List<Socket> before = connections.stream().filter(open -> !open.isClosed()).toList();
      assertThat(before).as("the control stream and the message stream").hasSize(2);
      assertThat(streams.peers())
          .extracting(UniqueAddress::address)
          .containsExactly(peer.system().address());

      streams.close(peer.system().address());

      Waiting.await("both connections end").until(() -> before.stream().allMatch(Socket::isClosed));
    }

    awaitDelivery();
    watcher.expectNoMessage();
    watched.tell("stop");
    watcher.expectMessage("terminated");
  }

  /**
   * Waits until a message reaches the peer. Artery may drop messages while it connects, so each
   * poll sends a new one.
   */
  private void awaitDelivery() {
    List<String> received = new CopyOnWriteArrayList<>();
    ActorRef<String> receiver =
        remote(
            peer.spawn(
                Behaviors.receiveMessage(message -> {
                  received.add(message);
                  return Behaviors.same();
                })));
    Waiting.await("a message arrives, and both streams are connected")
        .until(() -> {
          receiver.tell("hello");
          return !received.isEmpty()
              && connections.stream().filter(open -> !open.isClosed()).count() >= 2;
        });
  }

  private ActorRef<String> remote(ActorRef<String> atPeer) {
    return ActorRefResolver.get(own.system())
        .resolveActorRef(ActorRefResolver.get(peer.system()).toSerializationFormat(atPeer));
  }

  private static ArteryTransport artery(ActorTestKit kit) {
    var provider = ((ExtendedActorSystem) kit.system().classicSystem()).provider();
    return (ArteryTransport) ((RemoteActorRefProvider) provider).transport();
  }

  private int accept() throws IOException {
    while (true) {
      Socket connection = relay.accept();
      connections.add(connection);
      var unused = threads.submit(() -> forward(connection));
    }
  }

  /**
   * Forwards bytes only towards the peer, because each of Artery's connections carries data in one
   * direction.
   */
  private long forward(Socket connection) throws IOException {
    int port = artery(peer).bindAddress().address().getPort().orElseThrow();
    try (connection;
        Socket onward = new Socket(LOOPBACK, port)) {
      return connection.getInputStream().transferTo(onward.getOutputStream());
    }
  }
}
