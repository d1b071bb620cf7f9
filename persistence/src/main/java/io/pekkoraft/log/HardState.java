package io.pekkoraft.log;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member must make durable before it sends any reply that depends on it. It
 * consists of {@code currentTerm} and {@code votedFor} from Figure 2 of the Raft paper, and of the
 * promises that a member must keep across restarts.
 *
 * @param term the latest term that this member has seen
 * @param votedFor the candidate that it voted for in that term, or null
 * @param holdOffNanos after hearing from a leader, a member promises to refuse other candidates for
 *     some time (leader stickiness). This is the longest such time that this member may have
 *     promised, in this run or an earlier one; 0 if unknown
 * @param needsReadmission true once this member has learned that it lost data that it had
 *     acknowledged. From then on it does not vote, acknowledge entries or become the leader
 * @param starts the latest known process start ({@link MemberStart}) of each member, including this
 *     one. Members that have not taken a number yet are omitted
 */
@InternalApi
public record HardState(
    long term,
    @Nullable NodeId votedFor,
    long holdOffNanos,
    boolean needsReadmission,
    List<MemberStart> starts) {
  /**
   * The maximum size of {@link #starts}. It exceeds the size of any group, so that only the records
   * of former members are evicted, oldest first.
   */
  private static final int STARTS_REMEMBERED = 64;

  /** The state of a member that has seen no election. */
  public static final HardState INITIAL = new HardState(0, null);

  public HardState {
    starts = List.copyOf(starts);
  }

  /** Creates a state that has only a term and a vote. */
  public HardState(long term, @Nullable NodeId votedFor) {
    this(term, votedFor, 0, false, List.of());
  }

  /** Returns a copy with a newer term, in which the member has not voted yet. */
  public HardState inTerm(long newer) {
    return new HardState(newer, null, holdOffNanos, needsReadmission, starts);
  }

  /** Returns a copy with a vote for the candidate in the current term. */
  public HardState votingFor(NodeId candidate) {
    return new HardState(term, candidate, holdOffNanos, needsReadmission, starts);
  }

  /** Returns a copy with another {@code holdOffNanos}. */
  public HardState holdingOffFor(long nanos) {
    return new HardState(term, votedFor, nanos, needsReadmission, starts);
  }

  /** Returns a copy that records the loss of acknowledged data. This cannot be undone. */
  public HardState inNeedOfReadmission() {
    return new HardState(term, votedFor, holdOffNanos, true, starts);
  }

  /** Returns a copy that records a newer start of a member, which may be this member itself. */
  public HardState knowing(MemberStart start) {
    List<MemberStart> newest = new ArrayList<>(starts);
    newest.removeIf(known -> known.member().equals(start.member()));
    newest.add(start);
    int from = Math.max(0, newest.size() - STARTS_REMEMBERED);
    return new HardState(
        term, votedFor, holdOffNanos, needsReadmission, newest.subList(from, newest.size()));
  }

  /**
   * Returns the {@link MemberStart#number} of the given member's latest known start, or 0 if none
   * is known.
   */
  public long startOf(NodeId member, long incarnation) {
    for (MemberStart start : starts) {
      if (start.member().equals(member) && start.incarnation() == incarnation) {
        return start.number();
      }
    }
    return 0;
  }
}
