package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.leadership.ElectionRounds;
import io.pekkoraft.rules.VoteRule;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A member that runs a pre-vote: it asks its peers whether they would vote for it, without changing
 * their state (thesis 9.6).
 *
 * <p>Pre-vote rounds are numbered. A round ends when a leader makes contact, when the term changes,
 * or after the timeout set by {@link ElectionRounds}. Replies to a round that has ended are
 * ignored, so a stale grant cannot start an election against a live leader. The numbers begin again
 * after a restart, but a reply names the boot id of the process that asked, and {@code PeerCheck}
 * drops it in any other process.
 *
 * <p>When processes run the elections of many groups at once, two members of a group often start a
 * pre-vote at the same time. To avoid a split vote, the member with the greater id then abandons
 * its round. It does not give way again in later rounds.
 *
 * <p>Entered from {@link Follower} or {@link Candidate} after an election timeout. Becomes {@link
 * Candidate} when a majority grants the pre-vote, and {@link Follower} when it learns of a leader
 * or a newer term. After a timeout it starts another round.
 */
@InternalApi
public final class PreCandidate extends Role {
  private final Set<NodeId> granted = new HashSet<>();
  private final Map<NodeId, VoteVerdict> refused = new TreeMap<>();
  private long round;
  private boolean hasAsked;
  private @Nullable PreVoteRequest request;
  private boolean hasGivenWay;

  PreCandidate(Subsystems subsystems) {
    super(subsystems);
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.PRE_CANDIDATE;
  }

  @Override
  Role enter() {
    String reason = "this member has heard no leader in term " + state().term();
    subsystems.held.failed(reason, new Outcome.NoLeader(reason));
    return startPreVote();
  }

  /**
   * Starts a round. A member with a stalled disk sends no requests: it could not store its own vote
   * in time, and would only take votes from other candidates.
   */
  private Role startPreVote() {
    subsystems.stalls.check();
    subsystems.absences.leaderMissing();
    round = node.nextRound();
    granted.clear();
    refused.clear();
    subsystems.rounds.attemptBegins();
    beginRound();
    hasAsked = subsystems.stalls.canVoteInTime();
    if (!hasAsked) {
      request = null;
      return this;
    }
    if (VoteRule.permitsOwn(state())) {
      granted.add(node.self());
    }
    state().configuration().others(node.self()).forEach(subsystems.peers::introduceTo);
    subsystems.copy.askVoters();
    request = new PreVoteRequest(state().term() + 1, round, state().log().last());
    node.sendToOthers(request);
    return promoteIfWon();
  }

  @Override
  Role onTimeout(Timeout timeout) {
    if (timeout != Timeout.ELECTION
        || continueRound(request, granted::contains)
        || !node.takeElectionTurn()) {
      return this;
    }
    if (hasAsked) {
      subsystems.rounds.preVoteExpired(round);
    }
    subsystems.requests.forwards().forgetDone();
    return startPreVote();
  }

  Role onPreVoteReply(NodeId from, PreVoteReply reply) {
    if (reply.round() != round) {
      return this;
    }
    if (!reply.verdict().granted()) {
      refused.put(from, reply.verdict());
      node.observer().voteRefused(from, true, reply.verdict());
      return this;
    }
    if (reply.term() != state().term() + 1) {
      return this;
    }
    granted.add(from);
    subsystems.staleDisk.greetUnanswered(from);
    return promoteIfWon();
  }

  /**
   * Starts the election if a majority has granted the pre-vote. Leader stickiness is checked again
   * first, because it also applies to a member's vote for itself. A restarted member counts a
   * pre-vote only when the voter has also answered the {@code StaleDiskCheck}, and {@code
   * CopiedDisk} restricts its own vote like any other.
   */
  Role promoteIfWon() {
    granted.removeIf(subsystems.duplicates::doubts);
    boolean won =
        state()
            .configuration()
            .isMajority(id -> granted.contains(id) && !subsystems.staleDisk.awaits(id));
    if (!won || !permitsVoteFor(node.self(), node.monotonicNanos())) {
      return this;
    }
    if (!subsystems.copy.permitsVote(state().term() + 1, state().log().last())) {
      return this;
    }
    String reason = "a majority would vote for this node: " + granted;
    return become(new Candidate(subsystems, granted), reason);
  }

  /**
   * Avoids a split vote in a process that is busy with many elections, where random timeouts often
   * fail to stagger the elections of two members. If two members run a pre-vote at the same time,
   * the one with the greater id abandons its round. It does so only once, because a rival that
   * cannot receive replies would keep asking without ever winning, and this member would give way
   * for ever.
   */
  @Override
  void onPreVoteGranted(NodeId asker) {
    if (!hasGivenWay && node.hasManyElections() && asker.compareTo(node.self()) < 0) {
      hasGivenWay = true;
      round = node.nextRound();
    }
  }

  /**
   * Becomes a follower, so that this member does not compete with the candidate that it voted for.
   */
  @Override
  Role onVoteGranted(NodeId candidate) {
    return become(new Follower(subsystems), "voted for " + candidate);
  }

  @Override
  String reason() {
    if (!hasAsked) {
      return "this member has heard no leader, and cannot start an election because its disk"
          + " does not answer: check the disk";
    }
    Configuration members = state().configuration();
    List<NodeId> silent =
        members.members().stream()
            .map(Member::id)
            .filter(id -> members.isVoter(id) && !granted.contains(id) && !refused.containsKey(id))
            .toList();
    // The verdicts have no case for a copy, which the status and the refusals explain themselves.
    Map<NodeId, VoteVerdict> explained = new TreeMap<>(refused);
    explained
        .entrySet()
        .removeIf(it ->
            it.getValue() == VoteVerdict.HOLD_OFF && subsystems.copy.isOtherCopy(it.getKey()));
    return "an election needs a majority of the voters, and so far "
        + granted
        + " would vote for this member"
        + (VoteRule.permitsOwn(state()) ? "" : ", whose log lacks committed entries")
        + VoteTexts.refusals(explained, node.self(), true)
        + (silent.isEmpty() ? "" : "; check that " + silent + " can be reached (no answer yet)");
  }
}
