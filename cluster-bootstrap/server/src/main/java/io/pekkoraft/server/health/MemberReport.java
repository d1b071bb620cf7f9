package io.pekkoraft.server.health;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The facts from one member's answer that a {@link HealthVerdict} depends on.
 *
 * @param leader the leader that the member knows in its term, or null
 * @param hears on a leader, the members that answer it; empty on the others
 * @param stopped whether it has stopped applying commands
 * @param full whether it refuses writes because its store is full
 * @param problem what is wrong with it, for people; empty if nothing is
 */
public record MemberReport(
    NodeId id,
    RaftStatus.Role role,
    long term,
    @Nullable NodeId leader,
    Set<NodeId> hears,
    boolean stopped,
    boolean full,
    String problem) {

  /** The name under which a runnable node lists its store in {@link Explanation#queues}. */
  private static final String STORE = "store";

  public static MemberReport of(Explanation why) {
    RaftStatus status = why.status();
    return new MemberReport(
        status.node(),
        status.role(),
        status.term(),
        status.leader(),
        status.progress().stream()
            .filter(MemberProgress::answers)
            .map(MemberProgress::member)
            .collect(Collectors.toSet()),
        status.stopped() != null,
        why.queues().stream()
            .anyMatch(queue -> queue.name().equals(STORE) && queue.holds() >= queue.limit()),
        problem(status));
  }

  /** A member that lags gives no reason itself. A witness has no state that could lag. */
  private static String problem(RaftStatus status) {
    return !status.reason().isEmpty() || status.configuration().isWitness(status.node())
        ? status.reason()
        : RaftHealth.of(status).reason();
  }

  boolean takesPart() {
    return role != RaftStatus.Role.FAILED && role != RaftStatus.Role.RECOVERING;
  }
}
