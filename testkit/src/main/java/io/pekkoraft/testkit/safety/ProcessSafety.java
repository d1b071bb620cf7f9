package io.pekkoraft.testkit.safety;

import io.pekkoraft.api.RaftStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Boot ids, and members that may not take part: I28 and I29. */
public final class ProcessSafety<M> {
  private final Violations<M> violations;
  private final Map<M, Long> presentBootIds = new HashMap<>();
  private final Map<M, Set<Long>> usedBootIds = new HashMap<>();

  public ProcessSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** A member starts again. */
  public void started(M member) {
    presentBootIds.remove(member);
  }

  /** The member's present run uses this boot id. */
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
   * A member takes part in its group.
   *
   * @param damage what has happened to its log; null if it is whole
   * @param how for the report
   */
  public void takesPart(M member, @Nullable String damage, Object how) {
    if (damage != null) {
      violations.report(
          member,
          "I28 a member whose log is damaged takes no part",
          "takes part (" + how + ") after this: " + damage);
    }
  }

  /** A member that has failed, and has not been started again, is seen in this role. */
  public void roleAfterFailure(M member, RaftStatus.Role role) {
    if (role != RaftStatus.Role.FAILED) {
      violations.report(member, "I28 a failed member stays so", "has failed, and is " + role);
    }
  }
}
