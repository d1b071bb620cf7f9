package io.pekkoraft.role.identity;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.state.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the votes and acknowledgements of a member whose files are copies. Such a member is
 * <em>in doubt</em>: it may have been moved, or it may lack entries that it has acknowledged and
 * votes that it has given.
 *
 * <p>The promise is that its vote elects no leader that lacks a committed entry, and no second
 * leader of a term, and that it confirms nothing for a deposed leader. The assumption is that no
 * other voter has lost the same data.
 *
 * <ol>
 *   <li>An entry that this member has helped to commit is also in another voter's log. A term in
 *       which it has voted is also known to the candidate.
 *   <li>The member asks all other voters for their term and the end of their log. It votes, also
 *       for itself, only when all have replied, and only for a later term and a log that is as new
 *       as each of theirs. By Raft 5.4.1, that log has every committed entry.
 *   <li>The member may have forgotten a later term than a leader's, and a leader that was paused
 *       has not stepped down. A single silent voter may also be a candidate that holds a forgotten
 *       vote, and has yet to complete its majority. So the member ignores a leader, heartbeats
 *       included, until all other voters have replied that they know no later term. Or it waits
 *       until such an election has expired, and a majority has then kept the leader in office
 *       without it.
 *   <li>The doubt ends when an entry of the leader's term is on this disk, and that leader has
 *       answered the {@link StaleDiskCheck} without objection. The entry brings all that earlier
 *       terms have committed, and the answer covers the leader's own term.
 * </ol>
 *
 * <p>So a member that was only moved needs no operator while the others have a leader without it,
 * or all voters run.
 */
public final class CopiedDisk {
  /**
   * The number of election timeouts for which a candidate accepts votes. No round of an election is
   * longer, unless its timer is late.
   */
  public static final int ELECTION_TIMEOUTS = 16;

  /**
   * The number of election timeouts after which a leader has been confirmed by a majority, later
   * than the end of any earlier election. The longest wait in {@code QuorumWatch} is ten.
   */
  private static final int OFFICE_TIMEOUTS = ELECTION_TIMEOUTS + 12;

  private final NodeContext node;
  private final DiskOrigin origin;
  private final StaleDiskCheck staleDisk;

  /**
   * Each voter's latest reply. An earlier one may name entries that the voter has dropped since.
   */
  private final Map<NodeId, LogEndReport> ends = new TreeMap<>();

  /** The term of each voter's first reply. A later term has begun after this member's start. */
  private final Map<NodeId, Long> terms = new TreeMap<>();

  /** When each peer last asked for the end of this log, which only a member in doubt does. */
  private final Map<NodeId, Long> askedNanos = new TreeMap<>();

  private boolean isInDoubt;

  /** The latest term whose leader this member may follow. */
  private long followedTerm;

  /** The last heartbeat that this member has ignored. */
  private @Nullable Heartbeat ignored;

  /** The running time of that heartbeat's sender since the first ignored one of its term. */
  private long ignoredNanos;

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

  /** Returns whether this member may handle the messages of the current term's leader. */
  public boolean mayFollow(NodeId leader) {
    if (!isInDoubt) {
      return true;
    }
    long term = node.state().term();
    if (followedTerm != term && repliesRuleOutLaterTerm(leader, term)) {
      followedTerm = term;
    }
    return followedTerm == term;
  }

  private boolean repliesRuleOutLaterTerm(NodeId leader, long term) {
    LogEndReport end = ends.get(leader);
    if (end == null && !node.isKnownToLack(leader, Feature.LOG_ENDS)) {
      return false;
    }
    return (end == null ? voters() : end.voters())
        .stream()
            .filter(voter -> !voter.equals(node.self()))
            .allMatch(voter -> terms.getOrDefault(voter, Long.MAX_VALUE) <= term);
  }

  /**
   * Measures how long a leader that this member may not follow stays in office without it. That is
   * the only evidence if a voter is silent, or is new so that this member cannot ask it. As in
   * {@code QuorumWatch}, a pause of the leader counts only as a short gap.
   */
  public void ignore(Heartbeat heartbeat) {
    askVoters();
    Heartbeat before = ignored;
    if (before == null || before.term() != heartbeat.term()) {
      ignored = heartbeat;
      ignoredNanos = 0;
    } else if (heartbeat.sentNanos() - before.sentNanos() > 0) {
      ignored = heartbeat;
      long longestGapNanos = 2 * node.settings().heartbeatInterval().toNanos();
      ignoredNanos += Math.min(heartbeat.sentNanos() - before.sentNanos(), longestGapNanos);
    }
    long timeoutNanos =
        Math.max(heartbeat.electionTimeoutNanos(), node.settings().electionTimeoutNanos());
    if (ignoredNanos >= OFFICE_TIMEOUTS * timeoutNanos) {
      followedTerm = heartbeat.term();
    }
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
      askedNanos.put(from, node.monotonicNanos());
      node.send(from, ownEnd(true));
    } else if (isInDoubt) {
      ends.put(from, end);
      onReply(from, end.term());
    }
  }

  /**
   * Notes the term in a reply to this run. Peers that lack {@link Feature#LOG_ENDS} give it too.
   */
  public void onReply(NodeId from, long term) {
    if (isInDoubt) {
      terms.putIfAbsent(from, term);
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

  /** Returns whether another voter was in doubt within the time that an election can take. */
  public boolean isOtherCopy(NodeId peer) {
    Long asked = askedNanos.get(peer);
    return asked != null
        && node.state().configuration().isVoter(peer)
        && node.monotonicNanos() - asked
            < ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
  }

  /** Explains which votes are withheld for copies. Returns an empty string if none is. */
  public String reason() {
    if (!isInDoubt && askedNanos.isEmpty()) {
      return "";
    }
    Stream<String> others =
        askedNanos.keySet().stream()
            .filter(this::isOtherCopy)
            .map(peer ->
                "the data directory of "
                    + peer
                    + " is a copy, so it votes only when all other voters answer: see its"
                    + " status");
    return Stream.concat(Stream.of(ownReason()), others)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private String ownReason() {
    if (!isInDoubt || !node.state().configuration().isVoter(node.self())) {
      return "";
    }
    Set<NodeId> silent = otherVoters();
    silent.removeAll(ends.keySet());
    List<NodeId> older =
        silent.stream().filter(voter -> node.isKnownToLack(voter, Feature.LOG_ENDS)).toList();
    older.forEach(silent::remove);
    return "the data directory of this member is a copy, and may lack confirmed writes. So it votes"
        + " only when all other voters have answered, and only for the newest log"
        + (silent.isEmpty() ? "" : ": start " + silent)
        + (older.isEmpty() ? "" : (silent.isEmpty() ? ":" : ", and") + " upgrade " + older)
        + ". Only if this member has not run on another directory since the copy was made, you may"
        + " instead stop this process, delete "
        + origin.markers()
        + ", and start it again";
  }
}
