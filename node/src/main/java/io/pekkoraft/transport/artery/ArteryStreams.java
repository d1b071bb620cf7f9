package io.pekkoraft.transport.artery;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Address;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.stream.SharedKillSwitch;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Closes Artery's outbound connections in the same way as Artery itself closes idle connections:
 * without a quarantine, and without losing system messages. Pekko has no API for that, so this
 * class uses its internals.
 */
final class ArteryStreams {
  private static final int CONTROL_QUEUE = 0;

  private final ArteryTransport artery;
  private final Field streams;
  private final Method setStopReason;
  private final Throwable idle;

  ArteryStreams(ArteryTransport artery) throws ReflectiveOperationException {
    this.artery = artery;
    String nested = Association.class.getName() + "$";
    idle =
        (Throwable)
            Class.forName(nested + "OutboundStreamStopIdleSignal$").getField("MODULE$").get(null);
    streams = Association.class.getDeclaredField("streamMatValues");
    streams.setAccessible(true);
    setStopReason =
        Association.class.getDeclaredMethod(
            "setStopReason", int.class, Class.forName(nested + "StopSignal"));
    setStopReason.setAccessible(true);
  }

  /** Returns the peers that have an active association and are not quarantined. */
  Set<UniqueAddress> peers() {
    Set<UniqueAddress> peers = new HashSet<>();
    for (Address address : CollectionConverters.asJava(artery.remoteAddresses())) {
      Association association = artery.association(address);
      if (association.isOrdinaryMessageStreamActive()
          && !association.associationState().isQuarantined()) {
        CollectionConverters.asJava(association.associationState().uniqueRemoteAddress().toList())
            .forEach(peers::add);
      }
    }
    return peers;
  }

  /** Closes the connections to a peer. The next message opens a new one. */
  void close(Address peer) throws ReflectiveOperationException {
    Association association = artery.association(peer);
    Object byQueue = ((AtomicReference<?>) streams.get(association)).get();
    for (Map.Entry<?, ?> stream :
        CollectionConverters.asJava((scala.collection.Map<?, ?>) byQueue).entrySet()) {
      int queue = (Integer) stream.getKey();
      // Keep the control stream and close only its connection, because the stream holds the
      // sequence numbers of system messages.
      SharedKillSwitch end =
          queue == CONTROL_QUEUE
              ? association.associationState().controlIdleKillSwitch()
              : ((Association.OutboundStreamMatValues) stream.getValue()).streamKillSwitch();
      if (end != null && association.isStreamActive(queue)) {
        if (queue != CONTROL_QUEUE) {
          // Without a stop reason, Artery counts the abort as a failure. After a few failures it
          // terminates the actor system.
          setStopReason.invoke(association, queue, idle);
        }
        end.abort(idle);
      }
    }
  }
}
