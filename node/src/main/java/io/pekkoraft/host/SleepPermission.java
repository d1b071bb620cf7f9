package io.pekkoraft.host;

import com.typesafe.config.Config;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.time.TimeAndChance;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Decides whether a member may sleep (suspend the heartbeats of its idle group), and after how much
 * idle time. Thread-safe.
 *
 * <p>With {@code sleep.after = auto}, sleep is enabled as soon as the process runs many members. A
 * sleeping leader's lease expires, but the application has not asked for sleep and may rely on the
 * lease. So once the application has checked the lease for the first time, the member keeps its
 * group awake. That first check blocks until the group has woken.
 *
 * <p>Once a member is allowed to sleep, that permission is never revoked, because other members may
 * already have relied on it.
 */
final class SleepPermission {
  private static final long POLL_NANOS = 200_000;

  private final Host host;
  private final TimeAndChance time;
  private final boolean isAutomatic;
  private final long afterNanos;
  private volatile boolean keepsLease;
  private volatile boolean needsNoWait;

  SleepPermission(ActorSystem<?> system, RaftNodeSettings member) {
    Config config = system.settings().config();
    host = Host.of(system);
    time = TimeAndChance.of(system);
    boolean isUnasked = SettingsReader.sleepsAutomatically(config);
    afterNanos =
        member.policy().needsLease() || (isUnasked && !host.transport().usesConnections())
            ? 0
            : SettingsReader.sleepAfterNanos(config, member.group().group());
    isAutomatic = isUnasked && afterNanos > 0;
  }

  boolean isGiven() {
    return isAutomatic ? host.hasHadManyMembers() : afterNanos > 0;
  }

  /** See {@link io.pekkoraft.role.context.NodePorts#sleepAfterNanos}. */
  long afterNanos() {
    return isGiven() ? afterNanos : 0;
  }

  boolean keepsLease() {
    return keepsLease;
  }

  /**
   * Called on the application's thread, before it reads the lease of this member.
   *
   * @return the time for which this call blocked, in nanoseconds
   */
  long beforeLeaseCheck(Leadership own, ActorRef<NodeCommand> member) {
    if (!isAutomatic || needsNoWait || own.isOver()) {
      return 0;
    }
    boolean isFirst = !keepsLease;
    keepsLease = true; // set before the check below, because sleep may be enabled concurrently
    if (!isGiven()) {
      needsNoWait = true;
      return 0;
    }
    if (isFirst) {
      member.tell(NodeCommand.Timeout.HEARTBEAT);
    }
    if (host.transport().isOnLoop()) {
      return 0;
    }
    long waitedNanos = awaitRenewal(own);
    needsNoWait = true;
    return waitedNanos;
  }

  /**
   * Waits until at least half of the lease remains, which is enough to last until the next renewal.
   * Gives up after one lease duration, because a leader that never sleeps would also lose its lease
   * if no renewal came for that long.
   */
  private long awaitRenewal(Leadership own) {
    long askedNanos = time.monotonicNanos();
    while (!own.isOver()
        && !own.holds(askedNanos + own.leaseNanos() / 2)
        && time.monotonicNanos() - askedNanos < own.leaseNanos()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return time.monotonicNanos() - askedNanos;
  }
}
