package io.pekkoraft.rules;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the autopilot, with which a leader changes the members and moves the leadership
 * automatically. They should be the same on all members of a group. {@code reference.conf} explains
 * each value under {@code pekko-raft.autopilot}. A <em>standby</em> is a learner that the autopilot
 * may promote.
 *
 * @param replaceAfter how long a voter may be unreachable before a standby replaces it, or null for
 *     never
 * @param removeAfter how long a member may be unreachable before it is removed, or null for never
 * @param voters the target number of voters. The autopilot never reduces the number of voters below
 *     this target. If {@code replaceAfter} is set, it also promotes standbys until the target is
 *     reached
 * @param promoteAfter how long a member must be continuously responsive and up to date before it is
 *     promoted
 * @param preferredLeaders the members that should be the leader, the most preferred one first
 * @param preferAfter how long a preferred leader must be continuously responsive and up to date
 *     before it is given the leadership
 * @param demoteExtraVoters whether voters beyond the target number are demoted to standbys. This
 *     applies only if {@code replaceAfter} is set
 */
@StableApi
public record AutopilotSettings(
    @Nullable Duration replaceAfter,
    @Nullable Duration removeAfter,
    int voters,
    Duration promoteAfter,
    List<NodeId> preferredLeaders,
    Duration preferAfter,
    boolean demoteExtraVoters) {

  /** Settings with which the autopilot does nothing. */
  public static final AutopilotSettings OFF =
      new AutopilotSettings(null, null, 3, Duration.ZERO, List.of(), Duration.ofSeconds(30), false);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names it
   */
  public AutopilotSettings {
    preferredLeaders = List.copyOf(preferredLeaders);
    require(voters > 0, "autopilot.voters is " + voters + "; it must be positive");
    require(!promoteAfter.isNegative(), "autopilot.promote-after must not be negative");
    require(!preferAfter.isNegative(), "autopilot.prefer-after must not be negative");
    require(
        new HashSet<>(preferredLeaders).size() == preferredLeaders.size(),
        "autopilot.preferred-leaders names a member twice: " + preferredLeaders);
  }

  /**
   * Checks that {@code replaceAfter} and {@code removeAfter} are at least {@code least}, so that a
   * restart or a short network outage does not cost a member its place.
   *
   * @throws IllegalArgumentException if one of them is shorter
   */
  public void requireLongerThan(Duration least) {
    requireLonger("replace-after", replaceAfter, least);
    requireLonger("remove-after", removeAfter, least);
  }

  private static void requireLonger(String name, @Nullable Duration after, Duration least) {
    require(
        after == null || after.compareTo(least) >= 0,
        "autopilot."
            + name
            + " is "
            + (after == null ? 0 : after.toMillis())
            + " ms; it must be off, or at least ten times election-timeout: "
            + least.toMillis()
            + " ms");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
