package io.pekkoraft.api;

import java.time.Duration;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * Whether a member does its work, for whoever starts it, stops it and sends it requests.
 *
 * @param alive false if nothing but a new start of its process can help
 * @param ready true if it has a leader, and has applied all that was answered up to a moment ago: a
 *     majority is there, and after a restart it has caught up and votes again, so that the next one
 *     may be stopped
 * @param reason why it is not ready; empty if it is
 */
@ApiMayChange
public record RaftHealth(boolean alive, boolean ready, String reason) {

  /** A member whose state may be older is not ready. */
  private static final Duration OLDEST = Duration.ofSeconds(2);

  /** Of a process without members. */
  public static final RaftHealth GOOD = new RaftHealth(true, true, "");

  public static RaftHealth of(RaftStatus status) {
    String why = whyNotReady(status);
    return why == null ? GOOD : new RaftHealth(status.role() != RaftStatus.Role.FAILED, false, why);
  }

  /** Null if the member is ready. */
  private static @Nullable String whyNotReady(RaftStatus status) {
    boolean serves =
        status.role() == RaftStatus.Role.LEADER
            || (status.role() == RaftStatus.Role.FOLLOWER && status.leader() != null);
    if (!serves || status.removed() || status.stopped() != null) {
      return status.role() + (status.reason().isEmpty() ? "" : ": " + status.reason());
    }
    if (!status.configuration().isVoter(status.node()) && !status.reason().isEmpty()) {
      return status.reason(); // such as that of a member which has lost its disk, and is to vote
    }
    Duration age = status.age();
    if (age == null) {
      return "it has not caught up with its leader yet";
    }
    return age.compareTo(OLDEST) > 0
        ? "what it has applied is "
            + age.toMillis()
            + " ms old, or older"
            + (status.reason().isEmpty() ? "" : ": " + status.reason())
        : null;
  }

  /** Of both together. */
  public RaftHealth and(RaftHealth other) {
    return new RaftHealth(
        alive && other.alive,
        ready && other.ready,
        ready ? other.reason : other.ready ? reason : reason + "; " + other.reason);
  }
}
