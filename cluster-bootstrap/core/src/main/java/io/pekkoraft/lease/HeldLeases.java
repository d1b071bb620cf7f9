package io.pekkoraft.lease;

import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Polls the held leases of an actor system, and reports those that have expired. Polling is needed
 * because a holder that is cut off can detect the expiry only by its own clock.
 */
final class HeldLeases implements Extension {
  /**
   * The polling interval. After a lease expires, the leader waits for a grace period before it
   * grants the lease again. The interval is much shorter than that period, so that the holder
   * usually learns of the loss before another owner gets the lease.
   */
  private static final Duration INTERVAL = Duration.ofMillis(25);

  private static final Id ID = new Id();

  private final Set<RaftLease> held = ConcurrentHashMap.newKeySet();

  private HeldLeases(ExtendedActorSystem system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(
            INTERVAL,
            INTERVAL,
            () -> held.forEach(RaftLease::checkLapse),
            system.dispatchers().lookup(Deadlines.DISPATCHER));
  }

  static HeldLeases of(ExtendedActorSystem system) {
    return ID.get(system);
  }

  void add(RaftLease lease) {
    held.add(lease);
  }

  void remove(RaftLease lease) {
    held.remove(lease);
  }

  private static final class Id extends AbstractExtensionId<HeldLeases> {
    @Override
    public HeldLeases createExtension(ExtendedActorSystem system) {
      return new HeldLeases(system);
    }
  }
}
