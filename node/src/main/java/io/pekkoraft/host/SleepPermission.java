package io.pekkoraft.host;

import com.typesafe.config.Config;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.time.TimeAndChance;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Whether one member may sleep, and after how long. Safe to use from any thread.
 *
 * <p>With {@code sleep.after = auto}, it may once its process has had many members. The application
 * has not asked for that, and may rely on the lease of an idle leader. So a member whose lease has
 * been checked no longer puts its group to sleep, and the first check waits for the group to wake.
 *
 * <p>The permission is never taken back, because the other members may already have relied on it.
 */
final class SleepPermission {
  private static final long LOOK_AGAIN_NANOS = 200_000;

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
   * @return for how many nanoseconds it has blocked
   */
  long beforeLeaseCheck(Leadership own, ActorRef<NodeCommand> member) {
    if (!isAutomatic || needsNoWait || own.isOver()) {
      return 0;
    }
    boolean isFirst = !keepsLease;
    keepsLease = true; // before the permission is read, which may be given at this moment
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
   * Half a lease has to be left, so that it lasts until the next answers. A majority that does not
   * answer within a whole lease would have let it end without sleep too.
   */
  private long awaitRenewal(Leadership own) {
    long askedNanos = time.monotonicNanos();
    while (!own.isOver()
        && !own.holds(askedNanos + own.leaseNanos() / 2)
        && time.monotonicNanos() - askedNanos < own.leaseNanos()) {
      LockSupport.parkNanos(LOOK_AGAIN_NANOS);
    }
    return time.monotonicNanos() - askedNanos;
  }
}
