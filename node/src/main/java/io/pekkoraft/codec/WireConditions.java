package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Condition;
import io.pekkoraft.layout.Fields;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Encodes the {@link Condition}s of a status, in two ways. A field at the end of the message has
 * one bit for each. Members and tools of 0.6.0 neither write nor read that field, so a fixed phrase
 * in the reason also marks each condition. These phrases must never change.
 */
public final class WireConditions {
  private static final String FIELD = "conditions";

  private WireConditions() {}

  /** Writes the field with the conditions. It must follow all fields that 0.6.0 reads. */
  public static void write(Output output, RaftStatus status) {
    Fields.writeCounter(
        output, FIELD, status.conditions().stream().mapToLong(WireConditions::bit).sum());
  }

  /**
   * Reads the field that {@link #write} wrote. If the message ends before it, returns the
   * conditions that the reason marks. The bits of a later release are ignored.
   */
  public static Set<Condition> read(Input input, String reason) {
    if (Fields.remaining(input) == 0) {
      return conditions(reason);
    }
    long bits = Fields.readCounter(input, FIELD);
    Set<Condition> named = EnumSet.allOf(Condition.class);
    named.removeIf(condition -> (bits & bit(condition)) == 0);
    return Collections.unmodifiableSet(named);
  }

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

  private static long bit(Condition condition) {
    return switch (condition) {
      case CONTRADICTED -> 1;
      case STATE_UNWRITABLE -> 2;
      case EFFECTS_WAIT -> 4;
    };
  }

  private static String phrase(Condition condition) {
    return switch (condition) {
      case CONTRADICTED -> "on which a majority agrees";
      case STATE_UNWRITABLE -> "no snapshot can be written";
      case EFFECTS_WAIT -> "effects wait to be carried out";
    };
  }
}
