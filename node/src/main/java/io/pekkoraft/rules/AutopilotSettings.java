package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * What a leader does with the members by itself; the same on all members of a group. {@code
 * pekko-raft.autopilot} of {@code reference.conf} explains each.
 *
 * @param replaceAfter a voter that has been gone for so long is replaced by a standby; null: never
 * @param removeAfter a member that has been gone for so long is removed; null: never
 * @param voters so many are wanted: none is removed that would leave fewer, and with {@code
 *     replaceAfter} standbys are promoted until so many vote
 * @param promoteAfter who is to vote has answered for so long without a break, with the log
 * @param preferredLeaders who is to lead, the most preferred one first
 * @param preferAfter who is to lead because of that has answered for so long without a break, with
 *     the log
 * @param demoteExtraVoters whether, with {@code replaceAfter}, voters become standbys while more
 *     than {@code voters} vote
 */
@ApiMayChange
public record AutopilotSettings(
    @Nullable Duration replaceAfter,
    @Nullable Duration removeAfter,
    int voters,
    Duration promoteAfter,
    List<NodeId> preferredLeaders,
    Duration preferAfter,
    boolean demoteExtraVoters) {

  /** Nothing is done that nobody has asked for. */
  public static final AutopilotSettings OFF =
      new AutopilotSettings(null, null, 3, Duration.ZERO, List.of(), Duration.ofSeconds(30));

  /**
   * @throws IllegalArgumentException naming the value that is out of range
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

  /** Creates settings with which no voter is demoted because of the number of voters. */
  public AutopilotSettings(
      @Nullable Duration replaceAfter,
      @Nullable Duration removeAfter,
      int voters,
      Duration promoteAfter,
      List<NodeId> preferredLeaders,
      Duration preferAfter) {
    this(replaceAfter, removeAfter, voters, promoteAfter, preferredLeaders, preferAfter, false);
  }

  /**
   * Who restarts, or is cut off for a moment, is not gone.
   *
   * @throws IllegalArgumentException if a member would be gone too soon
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
