package io.pekkoraft.admin.health;

import java.util.Locale;
import java.util.Map;

/**
 * The health of a group in plain words.
 *
 * @param headline a few words without a full stop, such as {@code No leader: writes fail}
 * @param detail whole sentences that give the reasons. The members' own {@link Health#problems
 *     problems} are not repeated here
 */
public record HealthVerdict(Level level, String headline, String detail) {

  /** How urgently an operator is needed. */
  public enum Level {
    HEALTHY,
    /** Writes can succeed, but a member is missing or has a problem. */
    DEGRADED,
    /** No write can succeed. */
    FAILING
  }

  /** The verdict when no member could be asked. */
  public static final HealthVerdict NO_ANSWER =
      new HealthVerdict(
          Level.FAILING,
          "No member answers",
          "The members are down, cannot be reached from here, or refuse the credentials.");

  /** The verdict when this process has not started its member of the group. */
  public static final HealthVerdict NOT_STARTED =
      new HealthVerdict(
          Level.FAILING,
          "Not started: writes fail",
          "The group has not been started in this process.");

  /** The verdict when the nodes that answer have not joined a group, or were removed. */
  public static final HealthVerdict NO_GROUP =
      new HealthVerdict(
          Level.FAILING, "No group: writes fail", "No node that answers is a member of a group.");

  /** The verdict when the leader has entries to apply, and applies none. */
  public static final HealthVerdict STALLED =
      new HealthVerdict(
          Level.FAILING,
          "Stalled: writes fail",
          "The leader has pending entries, but has applied none of them for a second.");

  /** Returns whether a write can succeed. */
  public boolean writable() {
    return level != Level.FAILING;
  }

  /** Returns the headline and the detail as one line. */
  public String sentence() {
    return headline + ". " + detail;
  }

  /** Returns the fields of the JSON form. */
  public Map<String, Object> fields() {
    return Map.of(
        "level",
        level.name().toLowerCase(Locale.ROOT),
        "writable",
        writable(),
        "headline",
        headline,
        "detail",
        detail);
  }
}
