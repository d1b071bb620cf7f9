package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;
import org.apache.pekko.remote.PhiAccrualFailureDetector;

/**
 * Works like Pekko's failure detector, but reports an expelled node as unreachable at once. This
 * speeds up the node's removal, because Pekko removes a downed member only when it is also
 * unreachable.
 */
public final class ExpulsionDetector implements FailureDetector, FailureDetectorWithAddress {
  /**
   * For each actor system, the addresses of the expelled nodes. The key is the event stream,
   * because Pekko gives a detector no other part of its actor system.
   */
  private static final Map<EventStream, Set<String>> EXPELLED = new WeakHashMap<>();

  private final PhiAccrualFailureDetector heartbeats;
  private final Set<String> expelled;
  private volatile String address = "";

  /** Called by Pekko. */
  public ExpulsionDetector(Config config, EventStream events) {
    heartbeats = new PhiAccrualFailureDetector(config, events);
    expelled = expelledIn(events);
  }

  /**
   * Returns the addresses of the Cluster members that the given actor system knows to be expelled,
   * but has not removed yet.
   */
  static synchronized Set<String> expelledIn(EventStream system) {
    return EXPELLED.computeIfAbsent(system, first -> ConcurrentHashMap.newKeySet());
  }

  @Override
  public void setAddress(String monitored) {
    address = monitored;
    heartbeats.setAddress(monitored);
  }

  @Override
  public boolean isAvailable() {
    return !expelled.contains(address) && heartbeats.isAvailable();
  }

  @Override
  public boolean isMonitoring() {
    return heartbeats.isMonitoring();
  }

  @Override
  public void heartbeat() {
    heartbeats.heartbeat();
  }
}
