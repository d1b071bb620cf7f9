package io.pekkoraft.log;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * The state that must be durable before any answer that depends on it: Figure 2's currentTerm and
 * votedFor, and the promises that a member must keep across restarts.
 *
 * @param term latest term this node has seen
 * @param votedFor whom it voted for in that term, if anyone
 * @param holdOffNanos the longest time for which this member may have promised, in this life or an
 *     earlier one, to vote for nobody else after it heard a leader; 0: unknown
 * @param needsReadmission true once this member has learnt that it lost what it had acknowledged:
 *     from then on it neither votes nor acknowledges nor leads
 * @param starts the newest start that this member knows of itself and of each other one, if any has
 *     restarted since the group was formed
 */
@ApiMayChange
public record HardState(
    long term,
    @Nullable NodeId votedFor,
    long holdOffNanos,
    boolean needsReadmission,
    List<MemberStart> starts) {
  /** More than a group has members; of those that left, the ones longest ago are forgotten. */
  private static final int STARTS_REMEMBERED = 64;

  /** Of a node that has seen no election. */
  public static final HardState INITIAL = new HardState(0, null);

  public HardState {
    starts = List.copyOf(starts);
  }

  /** Of a group in which no member has restarted. */
  public HardState(
      long term, @Nullable NodeId votedFor, long holdOffNanos, boolean needsReadmission) {
    this(term, votedFor, holdOffNanos, needsReadmission, List.of());
  }

  /** Term and vote of a member that owes nothing else. */
  public HardState(long term, @Nullable NodeId votedFor) {
    this(term, votedFor, 0, false);
  }

  /** A newer term, in which nobody has the vote yet. */
  public HardState inTerm(long newer) {
    return new HardState(newer, null, holdOffNanos, needsReadmission, starts);
  }

  /** The vote of this term is given. */
  public HardState votingFor(NodeId candidate) {
    return new HardState(term, candidate, holdOffNanos, needsReadmission, starts);
  }

  /** Another longest promise. */
  public HardState holdingOffFor(long nanos) {
    return new HardState(term, votedFor, nanos, needsReadmission, starts);
  }

  /** This member has lost what it had acknowledged; nothing takes that back. */
  public HardState inNeedOfReadmission() {
    return new HardState(term, votedFor, holdOffNanos, true, starts);
  }

  /** A newer start of a member, this one's included. */
  public HardState knowing(MemberStart start) {
    List<MemberStart> newest = new ArrayList<>(starts);
    newest.removeIf(known -> known.member().equals(start.member()));
    newest.add(start);
    int from = Math.max(0, newest.size() - STARTS_REMEMBERED);
    return new HardState(
        term, votedFor, holdOffNanos, needsReadmission, newest.subList(from, newest.size()));
  }

  /** Number of the newest start of this member that is known; 0 if it has never restarted. */
  public long startOf(NodeId member, long incarnation) {
    for (MemberStart start : starts) {
      if (start.member().equals(member) && start.incarnation() == incarnation) {
        return start.number();
      }
    }
    return 0;
  }
}
