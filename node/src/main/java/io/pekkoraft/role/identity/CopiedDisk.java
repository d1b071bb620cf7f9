package io.pekkoraft.role.identity;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.state.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the votes of a member whose files are copies. Such a member is <em>in doubt</em>: it
 * may have been moved, or it may lack entries that it has acknowledged and votes that it has given.
 *
 * <p>The promise is that its vote elects no leader that lacks a committed entry, and no second
 * leader of a term. The assumption is that no other voter has lost the same data.
 *
 * <ol>
 *   <li>An entry that this member has helped to commit is also in another voter's log. A term in
 *       which it has voted is also known to the candidate.
 *   <li>The member asks all other voters for their term and the end of their log. It votes, also
 *       for itself, only when all have replied, and only for a later term and a log that is as new
 *       as each of theirs. By Raft 5.4.1, that log has every committed entry.
 *   <li>The member follows a leader as usual, because a leader that lacks a majority steps down,
 *       and one that had it with this member remembers its acknowledgements.
 *   <li>The doubt ends when an entry of the leader's term is on this disk, and that leader has
 *       answered the {@link StaleDiskCheck} without objection. The entry brings all that earlier
 *       terms have committed, and the answer covers the leader's own term.
 * </ol>
 *
 * <p>So a member that was only moved costs nothing while a leader exists or all voters run.
 */
public final class CopiedDisk {
  private final NodeContext node;
  private final DiskOrigin origin;
  private final StaleDiskCheck staleDisk;

  /**
   * Each voter's latest reply. An earlier one may name entries that the voter has dropped since.
   */
  private final Map<NodeId, LogEndReport> ends = new TreeMap<>();

  /** The term of each voter's first reply. A later term has begun after this member's start. */
  private final Map<NodeId, Long> terms = new TreeMap<>();

  private boolean isInDoubt;

  public CopiedDisk(NodeContext node, DiskOrigin origin, StaleDiskCheck staleDisk) {
    this.node = node;
    this.origin = origin;
    this.staleDisk = staleDisk;
    this.isInDoubt = origin.isCopy();
  }

  /** Returns whether this member may vote in this term for a candidate whose log ends here. */
  public boolean permitsVote(long term, LogPosition last) {
    if (!isInDoubt) {
      return true;
    }
    for (NodeId voter : otherVoters()) {
      LogEndReport end = ends.get(voter);
      if (end == null || last.compareTo(end.last()) < 0 || term <= terms.getOrDefault(voter, 0L)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the voters of this member's configuration, and of those in newer logs. */
  private Set<NodeId> otherVoters() {
    Set<NodeId> voters = new TreeSet<>(voters());
    LogPosition own = node.state().log().last();
    for (LogEndReport end : ends.values()) {
      if (end.last().compareTo(own) > 0) {
        voters.addAll(end.voters());
      }
    }
    voters.remove(node.self());
    return voters;
  }

  private List<NodeId> voters() {
    Configuration members = node.state().configuration();
    return members.members().stream().map(Member::id).filter(members::isVoter).toList();
  }

  /** Asks the other voters for the ends of their logs, if this member is in doubt. */
  public void askVoters() {
    if (!isInDoubt) {
      return;
    }
    for (NodeId voter : otherVoters()) {
      if (node.isUnderstoodBy(voter, Feature.LOG_ENDS)) {
        node.send(voter, ownEnd(false));
      } else if (node.state().configuration().member(voter) != null) {
        staleDisk.greetUnanswered(voter); // the reply names the voter's features
      }
    }
  }

  private LogEndReport ownEnd(boolean isReply) {
    return new LogEndReport(node.state().term(), isReply, node.state().log().last(), voters());
  }

  public void onLogEnd(NodeId from, LogEndReport end) {
    if (!end.isReply()) {
      node.send(from, ownEnd(true));
    } else if (isInDoubt) {
      ends.put(from, end);
      terms.putIfAbsent(from, end.term());
    }
  }

  /**
   * Ends the doubt if this member has caught up.
   *
   * @param leader the leader of the current term, which may be this member, or null
   */
  public void trustIfCaughtUpWith(@Nullable NodeId leader) {
    if (!isInDoubt || leader == null || staleDisk.awaits(leader) || staleDisk.isOlder()) {
      return;
    }
    NodeState state = node.state();
    long durable = node.durableIndex();
    if (state.log().reaches(durable) && state.log().termAt(durable) == state.term()) {
      isInDoubt = false;
      origin.trust();
    }
  }

  /** Explains why this voter withholds its vote. Returns an empty string if it does not. */
  public String reason() {
    if (!isInDoubt || !node.state().configuration().isVoter(node.self())) {
      return "";
    }
    Set<NodeId> silent = otherVoters();
    silent.removeAll(ends.keySet());
    return "the data directory of this member is a copy, and may lack confirmed writes. So it votes"
        + " only when all other voters have answered, and only for the newest log"
        + (silent.isEmpty() ? "" : ": start " + silent)
        + ". Only if this member has not run on another directory since the copy was made, you may"
        + " instead delete "
        + origin.markers()
        + " and restart this process";
  }
}
