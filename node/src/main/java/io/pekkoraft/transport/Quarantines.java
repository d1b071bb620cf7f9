package io.pekkoraft.transport;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and remembers Artery's quarantines, whether this process or a peer imposed them. After a
 * quarantine, Artery carries nothing between two processes until one of them restarts. Safe to use
 * from any thread.
 *
 * <p>This library avoids the usual causes of a quarantine: it watches no remote actor and sends no
 * system message. But Artery also quarantines a process when the control stream to that process
 * fails, and Pekko Cluster quarantines a member when it removes that member.
 */
final class Quarantines {
  private static final Logger LOG = LoggerFactory.getLogger(Quarantines.class);

  /**
   * The number of entries beyond which the oldest is dropped. A limit is needed because the
   * quarantine of a process that never returns does not end.
   */
  private static final int MAX_REMEMBERED = 1_000;

  private record Quarantine(UniqueAddress peer, String explanation) {}

  private final ActorSystem<?> system;

  /** Null without remoting, and in a simulation. */
  private final @Nullable ArteryTransport artery;

  private final Map<String, Quarantine> byProcess = new LinkedHashMap<>();
  private final Deque<Long> expected = new ArrayDeque<>();

  /**
   * Gets Artery's events. It also gets the replies to the probes of {@link #lookForSuccessor}, and
   * ignores them. Null until {@link #listen}.
   */
  private volatile @Nullable ActorRef<Object> listener;

  Quarantines(ActorSystem<?> system) {
    this.system = system;
    this.artery =
        ((ExtendedActorSystem) Adapter.toClassic(system)).provider()
                    instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTransport transport
            ? transport
            : null;
  }

  /** Subscribes to Artery's events. To be called once. */
  void listen() {
    if (artery == null) {
      return;
    }
    ActorRef<Object> started =
        system.systemActorOf(
            Behaviors.receiveMessage(event -> {
              onEvent(event);
              return Behaviors.same();
            }),
            "pekko-raft.quarantines",
            Props.empty());
    EventStream events = Adapter.toClassic(system).eventStream();
    events.subscribe(Adapter.toClassic(started), QuarantinedEvent.class);
    events.subscribe(Adapter.toClassic(started), ThisActorSystemQuarantinedEvent.class);
    listener = started;
  }

  private void onEvent(Object event) {
    if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) {
      return; // peers normally quarantine a process that is shutting down
    }
    if (event instanceof QuarantinedEvent own) {
      add(own.uniqueAddress(), "this process has quarantined %s", "that process");
    } else if (event instanceof ThisActorSystemQuarantinedEvent other) {
      add(other.remoteAddress(), "%s has quarantined this process", "this process");
    }
  }

  /**
   * Records a quarantine and logs it once. A peer repeats its quarantine notice for every message
   * that it drops.
   */
  private synchronized void add(UniqueAddress peer, String what, String toRestart) {
    String process = peer.address().toString();
    Quarantine known = byProcess.get(process);
    if (known != null && known.peer().equals(peer)) {
      return;
    }
    String explanation =
        what.formatted(process)
            + ", so Pekko's remoting carries no messages between the two: restart "
            + toRestart;
    byProcess.put(process, new Quarantine(peer, explanation));
    if (byProcess.size() > MAX_REMEMBERED) {
      byProcess.remove(byProcess.keySet().iterator().next());
    }
    if (!expected.contains(peer.uid())) {
      LOG.warn("{} (docs/operations/troubleshoot.md)", explanation);
    }
  }

  /**
   * Marks a quarantine of the process with this UID as expected. Such a quarantine is remembered
   * like any other, but is not reported.
   */
  synchronized void expect(long uid) {
    expected.addLast(uid);
    if (expected.size() > MAX_REMEMBERED) {
      expected.removeFirst();
    }
  }

  /**
   * Probes for a restarted process. Artery silently quarantines a process that has shut down
   * gracefully. It then drops all messages to that address, except those sent to an actor
   * selection. The restarted process may never contact this one, so this method sends a message to
   * an actor selection, which makes Artery discover the new process.
   */
  void lookForSuccessor(String process) {
    ActorRef<Object> replyTo = listener;
    if (artery == null || replyTo == null || artery.isShutdown() || lasting(process) != null) {
      return;
    }
    boolean hasEnded = AddressFromURIString.unapply(process).exists(this::isQuarantined);
    if (hasEnded) {
      system
          .classicSystem()
          .actorSelection(process + "/system")
          .tell(new Identify(process), Adapter.toClassic(replyTo));
    }
  }

  private boolean isQuarantined(Address address) {
    return artery != null
        && artery.remoteAddresses().contains(address)
        && artery.association(address).associationState().isQuarantined();
  }

  /**
   * Forgets a process's quarantine when a direct connection to it opens. Either the process has
   * restarted, or the direct connection makes Artery unnecessary.
   */
  synchronized void forget(String process) {
    byProcess.remove(process);
  }

  /**
   * Describes the quarantine between this process and the given one, and says how to end it.
   * Returns an empty string if there is none. A quarantine announced with {@link #expect} is left
   * out, because it does not indicate a problem with this process.
   */
  synchronized String describe(String process) {
    Quarantine known = lasting(process);
    return known == null || expected.contains(known.peer().uid()) ? "" : known.explanation();
  }

  private synchronized @Nullable Quarantine lasting(String process) {
    Quarantine known = byProcess.get(process);
    return known != null && lasts(known.peer()) ? known : null;
  }

  /**
   * Returns whether the peer is still the quarantined process. Artery has no event for the end of a
   * quarantine, so this compares the peer's current UID.
   */
  private boolean lasts(UniqueAddress peer) {
    return artery != null
        && !artery.isShutdown()
        && artery
            .association(peer.address())
            .associationState()
            .uniqueRemoteAddress()
            .contains(peer);
  }
}
