package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftStatus.Condition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The health of a member, for the liveness and readiness probes of an orchestrator or a load
 * balancer.
 *
 * @param alive false if only a restart of the process can help
 * @param ready true if the member has a leader and has applied all commands that were confirmed
 *     more than two seconds ago. A member can know this only if a majority has recently
 *     acknowledged the leader, so readiness shows that a majority is reachable. After a restart,
 *     readiness also shows that the member has caught up and votes again, so a rolling restart may
 *     go on to the next member. The two seconds are a limit on {@link RaftStatus#age}
 * @param reason why the member is not ready. For a ready member it is usually empty, but it can
 *     report that the log is filling up because snapshots are failing, that effects wait, or that
 *     some requests to the replicated journal fail
 */
@StableApi
public record RaftHealth(boolean alive, boolean ready, String reason) {

  /** A member is not ready if its state may be staler than this. */
  private static final Duration MAX_AGE = Duration.ofSeconds(2);

  /** Alive and ready. This is also the health of a process without members. */
  public static final RaftHealth GOOD = new RaftHealth(true, true, "");

  /** Derives the health of a member from its status. */
  public static RaftHealth of(RaftStatus status) {
    String why = whyNotReady(status);
    if (why != null) {
      return new RaftHealth(status.role() != RaftStatus.Role.FAILED, false, why);
    }
    return status.has(Condition.STATE_UNWRITABLE) || status.has(Condition.EFFECTS_WAIT)
        ? new RaftHealth(true, true, status.reason())
        : GOOD;
  }

  /** Returns why the member is not ready, or null if it is ready. */
  private static @Nullable String whyNotReady(RaftStatus status) {
    boolean serves =
        status.role() == RaftStatus.Role.LEADER
            || (status.role() == RaftStatus.Role.FOLLOWER && status.leader() != null);
    if (!serves
        || status.removed()
        || status.stopped() != null
        || status.has(Condition.CONTRADICTED)) {
      return status.role() + (status.reason().isEmpty() ? "" : ": " + status.reason());
    }
    if (!status.configuration().isVoter(status.node()) && !status.reason().isEmpty()) {
      return status.reason(); // for example, it has lost its disk and is not yet a voter again
    }
    Duration age = status.age();
    if (age == null) {
      return "it has not caught up with its leader yet";
    }
    return age.compareTo(MAX_AGE) > 0
        ? "its state may be up to "
            + age.toMillis()
            + " ms old"
            + (status.reason().isEmpty() ? "" : ": " + status.reason())
        : null;
  }

  /**
   * Combines two results. The combination is alive if both are alive, and ready if both are ready.
   */
  public RaftHealth and(RaftHealth other) {
    String separator = reason.isEmpty() || other.reason.isEmpty() ? "" : "; ";
    return new RaftHealth(
        alive && other.alive,
        ready && other.ready,
        ready == other.ready ? reason + separator + other.reason : ready ? other.reason : reason);
  }
}
