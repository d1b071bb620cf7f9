package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Reports the expulsions and the network cuts in the Cluster that this node learns of, each of them
 * once, to the {@link DowningLog} and to the meters. Thread-safe.
 */
public final class ClusterIncidents implements Extension {
  private static final int KEPT_EXPELLED = 1000;

  private static final ExtensionId<ClusterIncidents> ID =
      new ExtensionId<>() {
        @Override
        public ClusterIncidents createExtension(ActorSystem<?> system) {
          return new ClusterIncidents(DowningLog.of(system));
        }
      };

  private final DowningLog log;
  private final Map<Cause, Long> expulsions = new HashMap<>();
  private final Deque<Expulsion> announced = new ArrayDeque<>();
  private String brokenLinks = "";
  private boolean isStuckAtCut;

  private ClusterIncidents(DowningLog log) {
    this.log = log;
  }

  public static ClusterIncidents of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Records an expulsion once, although both the arbiter and the agent may report it. */
  synchronized void expelled(Expulsion expulsion) {
    if (announced.contains(expulsion)) {
      return;
    }
    announced.addLast(expulsion);
    if (announced.size() > KEPT_EXPELLED) {
      announced.removeFirst();
    }
    expulsions.merge(expulsion.cause(), 1L, Long::sum);
    log.note("the Cluster node " + expulsion, expulsion.cause() != Cause.LEFT);
  }

  /**
   * @param links a description of the broken links if this process leads and a network cut has
   *     lasted longer than the setting {@code heal-within}, and otherwise an empty string
   */
  synchronized void cut(String links, boolean isStuck) {
    if (!links.isEmpty() && (!links.equals(brokenLinks) || isStuck != isStuckAtCut)) {
      String outcome =
          isStuck
              ? ". No node is expelled, because a group would lose its majority. Repair the"
                  + " network, or start the voters that are down"
              : "";
      log.note("a cut between Cluster nodes has not healed: " + links + outcome, true);
    }
    brokenLinks = links;
    isStuckAtCut = isStuck;
  }

  public synchronized boolean isStuckAtCut() {
    return isStuckAtCut;
  }

  public synchronized long expulsions(Cause cause) {
    return expulsions.getOrDefault(cause, 0L);
  }
}
