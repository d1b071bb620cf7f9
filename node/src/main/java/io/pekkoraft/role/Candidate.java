package io.pekkoraft.role;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.identity.CopiedDisk;
import io.pekkoraft.state.RaftEvent;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member that stands for election in a new term (Raft 5.2). It cannot win until its own vote is
 * on disk.
 *
 * <p>Each election has its own instance and its own term. {@link Role#onEnvelope} drops the replies
 * of older terms, and no other role counts votes, so a stale vote never counts. After a crash
 * before the term was on disk, the member can stand in that term again. {@code PeerCheck} then
 * drops the votes that are addressed to its earlier boot id.
 *
 * <p>Entered from {@link PreCandidate}, or from {@link Follower} in a leadership transfer (thesis
 * 3.10). Becomes {@link Leader} with a majority of the votes, and {@link Follower} when it learns
 * of a leader or a newer term. After a timeout it returns to {@link PreCandidate}, so that the term
 * grows only when an election could be won.
 */
@InternalApi
public final class Candidate extends Role {
  private final Set<NodeId> granted = new HashSet<>();
  private final Map<NodeId, VoteVerdict> refused = new TreeMap<>();

  /** The members that granted the pre-vote, and are therefore expected to vote. */
  private final Set<NodeId> awaited = new HashSet<>();

  private final long transferId;
  private final long earlierLeasesNanos;
  private final long beganNanos;

  /**
   * @param preVoters the members that granted the pre-vote, including this one
   */
  Candidate(Subsystems subsystems, Set<NodeId> preVoters) {
    this(subsystems, PeerMessage.NO_TRANSFER, 0);
    awaited.addAll(preVoters);
  }

  /**
   * @param transferId the leadership transfer that triggered this election
   * @param earlierLeasesNanos how long leases that depend on earlier leaders may remain valid
   */
  Candidate(Subsystems subsystems, long transferId, long earlierLeasesNanos) {
    super(subsystems);
    this.transferId = transferId;
    this.earlierLeasesNanos = earlierLeasesNanos;
    this.beganNanos = node.monotonicNanos();
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.CANDIDATE;
  }

  @Override
  Role enter() {
    long term = state().term() + 1;
    if (isByTransfer()) {
      subsystems.held.begin();
      subsystems.rounds.attemptBegins();
    }
    subsystems.advanceTerm(term);
    node.record(new RaftEvent.VoteCast(term, node.self()));
    subsystems.rounds.electionBegins();
    beginRound();
    node.sendToOthers(request());
    return this;
  }

  private VoteRequest request() {
    return new VoteRequest(state().term(), state().log().last(), transferId);
  }

  private boolean hasAnswered(NodeId voter) {
    return granted.contains(voter) || refused.containsKey(voter);
  }

  private boolean isByTransfer() {
    return transferId != PeerMessage.NO_TRANSFER;
  }

  @Override
  Role onTimeout(Timeout timeout) {
    if (timeout != Timeout.ELECTION
        || continueRound(request(), this::hasAnswered)
        || !node.takeElectionTurn()) {
      return this;
    }
    if (!awaited.stream().allMatch(this::hasAnswered)) {
      subsystems.rounds.votesOverdue();
    }
    String reason = "the election of term " + state().term() + " was not won in time";
    return become(new PreCandidate(subsystems), reason);
  }

  Role onVoteReply(NodeId from, VoteReply reply) {
    if (hasExpired()) {
      return this;
    }
    if (reply.verdict().granted()) {
      granted.add(from);
      return leadIfWon();
    }
    refused.put(from, reply.verdict());
    node.observer().voteRefused(from, false, reply.verdict());
    return this;
  }

  /** A voter that has forgotten its vote relies on this limit; see {@link CopiedDisk}. */
  private boolean hasExpired() {
    return node.monotonicNanos() - beganNanos
        > CopiedDisk.ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
  }

  @Override
  Role onDurable() {
    return leadIfWon();
  }

  private Role leadIfWon() {
    HardState durable = node.durableHardState();
    boolean ownVoteDurable =
        durable.term() == state().term() && node.self().equals(durable.votedFor());
    if (!ownVoteDurable) {
      return this;
    }
    granted.add(node.self());
    granted.removeIf(subsystems.duplicates::doubts);
    return state().configuration().isMajority(granted::contains)
        ? become(
            new Leader(subsystems, isByTransfer(), earlierLeasesNanos), "elected by " + granted)
        : this;
  }

  @Override
  String reason() {
    return "the election for term "
        + state().term()
        + " is under way, and this member has the votes of "
        + granted
        + VoteTexts.refusals(refused, node.self(), false);
  }
}
