package io.pekkoraft.lease;

import com.typesafe.config.Config;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.PhiAccrualFailureDetector;

/**
 * Pekko's failure detector, except that it suspects no node until the test causes a fault. On a
 * busy machine, the short timeouts of {@link StockSystems} would otherwise cause a node to be
 * downed while it is starting.
 */
public final class FaultDetector extends PhiAccrualFailureDetector {
  /**
   * The actor systems in which a fault was caused. Each is represented by its event stream, because
   * a detector has no other reference to its system.
   */
  private static final Set<EventStream> WITH_FAULTS =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final EventStream events;

  public FaultDetector(Config config, EventStream events) {
    super(config, events);
    this.events = events;
  }

  static void expectFaults(ActorSystem<?> system) {
    WITH_FAULTS.add(system.classicSystem().eventStream());
  }

  @Override
  public boolean isAvailable() {
    return !WITH_FAULTS.contains(events) || super.isAvailable();
  }
}
