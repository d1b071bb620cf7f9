package io.pekkoraft.transport.artery;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Artery's connections when a network partition has healed. During a partition, TCP
 * doubles the time between its retransmissions, up to two minutes. Without new connections, Artery
 * would have to wait for the next retransmission.
 *
 * <p>This actor probes each peer with Pekko's {@code Identify} message, which any actor system
 * answers. {@link PeerSilence} decides when to reconnect.
 */
public final class Reconnector {
  private static final Logger LOG = LoggerFactory.getLogger(Reconnector.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(900);

  private enum Tick {
    TICK
  }

  private record PortTried(UniqueAddress peer, boolean open) {}

  private final ActorContext<Object> context;
  private final ArteryStreams streams;
  private final Map<UniqueAddress, PeerSilence> peers = new HashMap<>();

  private Reconnector(ActorContext<Object> context, ArteryStreams streams) {
    this.context = context;
    this.streams = streams;
  }

  /** Does nothing unless the system uses Artery over TCP or TLS. */
  public static void start(ActorSystem<?> system) {
    try {
      if (((ExtendedActorSystem) Adapter.toClassic(system)).provider()
              instanceof RemoteActorRefProvider remote
          && remote.transport() instanceof ArteryTcpTransport artery) {
        ArteryStreams streams = new ArteryStreams(artery);
        ActorRef<Object> unused =
            system.systemActorOf(
                Behaviors.setup(context -> new Reconnector(context, streams).behavior()),
                "pekko-raft.reconnector",
                // This actor tests ports with Pekko's TCP extension, which runs on the same
                // dispatcher. If the dispatcher stalls, this actor stalls as well, so it does not
                // mistake connection attempts that time out for a partition.
                DispatcherSelector.fromConfig("pekko.actor.internal-dispatcher"));
      }
    } catch (ReflectiveOperationException | LinkageError unknown) {
      warnOfVersion(unknown);
    }
  }

  private static void warnOfVersion(Throwable unknown) {
    LOG.warn(
        "pekko-raft.reconnect-remoting does not work with this version of Pekko ({}). After a"
            + " network partition, messages between actors can be delayed for two minutes.",
        unknown.toString());
  }

  private Behavior<Object> behavior() {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(Tick.TICK, INTERVAL);
      return Behaviors.receiveMessage(this::onMessage);
    });
  }

  /**
   * Handles a message. An incompatible Pekko version may cause a linkage error here, which would
   * end the JVM if it were not caught.
   */
  private Behavior<Object> onMessage(Object message) {
    try {
      handle(message);
      return Behaviors.same();
    } catch (ReflectiveOperationException | LinkageError unknown) {
      warnOfVersion(unknown);
      return Behaviors.stopped();
    }
  }

  private void handle(Object message) throws ReflectiveOperationException {
    if (message instanceof Tick) {
      Set<UniqueAddress> present = streams.peers();
      peers.keySet().retainAll(present);
      for (UniqueAddress peer : present) {
        take(peers.computeIfAbsent(peer, added -> new PeerSilence()).tick(), peer);
      }
    } else if (message instanceof ActorIdentity answer) {
      peers.forEach((peer, silence) -> {
        if (answer.correlationId().equals(peer.uid())) {
          silence.answered();
        }
      });
    } else if (message instanceof PortTried tried) {
      PeerSilence silence = peers.get(tried.peer());
      if (silence != null) {
        take(silence.portTried(tried.open()), tried.peer());
      }
    }
  }

  private void take(PeerSilence.Step step, UniqueAddress peer) throws ReflectiveOperationException {
    switch (step) {
      case WAIT -> {}
      case PROBE -> probe(context.getSystem(), peer, context.getSelf());
      case TRY_PORT -> tryPort(peer);
      case RECONNECT -> {
        if (streams.peers().contains(peer)) {
          LOG.info("{} can be reached again, so Pekko's remoting reconnects to it", peer.address());
          streams.close(peer.address());
        }
      }
    }
  }

  /**
   * Sends a probe to the peer's root guardian. An actor selection would not do, because a peer in
   * Pekko's {@code untrusted-mode} drops messages to selections.
   */
  static void probe(ActorSystem<?> system, UniqueAddress peer, ActorRef<Object> replyTo) {
    ((ExtendedActorSystem) Adapter.toClassic(system))
        .provider()
        .rootGuardianAt(peer.address())
        .tell(new Identify(peer.uid()), Adapter.toClassic(replyTo));
  }

  /**
   * Tests whether the peer's port accepts a connection. The connection closes by itself when the
   * temporary actor of the ask stops.
   */
  private void tryPort(UniqueAddress peer) {
    Address address = peer.address();
    InetSocketAddress port =
        InetSocketAddress.createUnresolved(
            address.getHost().orElseThrow(), address.getPort().orElseThrow());
    context.pipeToSelf(
        Patterns.ask(
            Tcp.get(context.getSystem()).manager(), TcpMessage.connect(port), CONNECT_TIMEOUT),
        (answer, failure) -> new PortTried(peer, answer instanceof Tcp.Connected));
  }
}
