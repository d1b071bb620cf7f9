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
 * Asks the others whether an election could be won, changing nothing on any of them (thesis 9.6).
 *
 * <p>A round has a number. It ends when a leader is heard, when the term changes, and when its time
 * is over; whatever answers it afterwards is nothing. So a grant given before a leader spoke can
 * never become a vote after it. {@link ElectionRounds} says how long a round lasts.
 *
 * <p>From {@link Follower} when no leader is heard, from {@link Candidate} when an election was not
 * won. Next: {@link Candidate} when a majority would vote for us, {@link Follower} when a leader
 * speaks or a newer term is seen, itself with a new round when this one runs out.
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
    return ask();
  }

  /** Whose own vote would not be on disk in time cannot win, and would only take others' votes. */
  private Role ask() {
    subsystems.stalls.look();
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
    return ask();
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
    return promoteIfWon();
  }

  /** Leader stickiness once more, on a clock read now: it binds a node's own vote too. */
  private Role promoteIfWon() {
    granted.removeIf(subsystems.duplicates::doubts);
    boolean won = state().configuration().isMajority(granted::contains);
    if (!won || !permitsVoteFor(node.self(), node.monotonicNanos())) {
      return this;
    }
    String reason = "a majority would vote for this node: " + granted;
    return become(new Candidate(subsystems, granted), reason);
  }

  /**
   * In a process that is busy with many elections, random timeouts often fail to keep two members
   * apart, and they would split the vote. So the one with the later name gives up its round. It
   * does so only once, because a rival that hears no answers keeps asking and never wins.
   */
  @Override
  void onPreVoteGranted(NodeId asker) {
    if (!hasGivenWay && node.hasManyElections() && asker.compareTo(node.self()) < 0) {
      hasGivenWay = true;
      round = node.nextRound();
    }
  }

  /** The candidate gets its time. */
  @Override
  Role onVoteGranted(NodeId candidate) {
    return become(new Follower(subsystems), "voted for " + candidate);
  }

  @Override
  String reason() {
    if (granted.isEmpty()) {
      return "this member has heard no leader, and cannot start an election because its disk"
          + " does not answer: check the disk";
    }
    Configuration members = state().configuration();
    List<NodeId> silent =
        members.members().stream()
            .map(Member::id)
            .filter(id -> members.isVoter(id) && !granted.contains(id) && !refused.containsKey(id))
            .toList();
    return "an election needs a majority of the voters, and so far "
        + granted
        + " would vote for this member"
        + VoteTexts.refusals(refused, node.self(), true)
        + (silent.isEmpty() ? "" : "; check that " + silent + " can be reached (no answer yet)");
  }
}
