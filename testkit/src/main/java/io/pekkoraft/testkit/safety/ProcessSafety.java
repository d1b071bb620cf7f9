package io.pekkoraft.testkit.safety;

import io.pekkoraft.api.RaftStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each process start has its own boot id, and that failed or damaged members do not
 * take part in their group (invariants I28 and I29).
 */
public final class ProcessSafety<M> {
  private final Violations<M> violations;
  private final Map<M, Long> presentBootIds = new HashMap<>();
  private final Map<M, Set<Long>> usedBootIds = new HashMap<>();

  public ProcessSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Records that a member starts again, in a new process. */
  public void started(M member) {
    presentBootIds.remove(member);
  }

  /** Checks that a process uses a single boot id, which no earlier process of the member used. */
  public void usesBootId(M member, long bootId) {
    Long present = presentBootIds.putIfAbsent(member, bootId);
    boolean own =
        present == null
            ? usedBootIds.computeIfAbsent(member, absent -> new HashSet<>()).add(bootId)
            : present == bootId;
    if (!own) {
      violations.report(
          member,
          "I29 each start has a boot id of its own",
          "uses the boot id " + bootId + (present == null ? " again" : " beside " + present));
    }
  }

  /**
   * Checks that a member that takes part in its group has an intact log.
   *
   * @param damage a description of the damage to its log, or null
   * @param how what the member did, for the text of a violation
   */
  public void takesPart(M member, @Nullable String damage, Object how) {
    if (damage != null) {
      violations.report(
          member,
          "I28 a member whose log is damaged takes no part",
          "takes part (" + how + ") after this: " + damage);
    }
  }

  /** Checks that a failed member keeps the role {@code FAILED} until it restarts. */
  public void roleAfterFailure(M member, RaftStatus.Role role) {
    if (role != RaftStatus.Role.FAILED) {
      violations.report(member, "I28 a failed member stays so", "has failed, and is " + role);
    }
  }
}
