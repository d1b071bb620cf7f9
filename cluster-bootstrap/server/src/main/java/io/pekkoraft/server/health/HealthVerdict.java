package io.pekkoraft.server.health;

import io.pekkoraft.log.Configuration;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;

/**
 * The health of a group in plain words.
 *
 * @param headline a few words without a full stop, such as {@code No leader: writes fail}
 * @param detail whole sentences that give the grounds. The members' own {@link MemberReport#problem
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
          "The members are down, or cannot be reached from here.");

  /** The verdict of a process whose member of the group does not run. */
  public static final HealthVerdict NOT_STARTED =
      new HealthVerdict(
          Level.FAILING,
          "Not started: writes fail",
          "The group has not been started in this process.");

  /** How long a leader has to apply nothing before it counts as {@link #STALLED}. */
  public static final Duration STALLED_AFTER = Duration.ofSeconds(1);

  /** The verdict when the leader has entries to apply, and applies none. */
  public static final HealthVerdict STALLED =
      new HealthVerdict(
          Level.FAILING,
          "Stalled: writes fail",
          "The leader has entries that wait, and has applied none of them for a second.");

  /**
   * Judges a group.
   *
   * @param members the configuration, as any member that answered knows it
   * @param reports one from each member that answered
   */
  public static HealthVerdict of(Configuration members, Collection<MemberReport> reports) {
    return reports.isEmpty() ? NO_ANSWER : new VerdictRule(members, reports).verdict();
  }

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
