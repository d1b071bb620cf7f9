package io.pekkoraft.codec;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Condition;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Encodes the {@link Condition}s of a status. The wire format has no field for them, so a fixed
 * phrase in the reason marks each one. Members and tools of 0.6.0 send and expect these phrases, so
 * they must never change.
 */
public final class WireConditions {
  private WireConditions() {}

  /** Returns the reason of the status, and appends the phrases that it lacks. */
  public static String reason(RaftStatus status) {
    StringBuilder reason = new StringBuilder(status.reason());
    for (Condition condition : Condition.values()) {
      if (status.has(condition) && !status.reason().contains(phrase(condition))) {
        reason.append(reason.isEmpty() ? "" : "; ").append(phrase(condition));
      }
    }
    return reason.toString();
  }

  /** Returns the conditions that the reason of a received status marks. */
  public static Set<Condition> conditions(String reason) {
    Set<Condition> marked = EnumSet.allOf(Condition.class);
    marked.removeIf(condition -> !reason.contains(phrase(condition)));
    return Collections.unmodifiableSet(marked);
  }

  private static String phrase(Condition condition) {
    return switch (condition) {
      case CONTRADICTED -> "on which a majority agrees";
      case STATE_UNWRITABLE -> "no snapshot can be written";
      case EFFECTS_WAIT -> "effects wait to be carried out";
    };
  }
}
