package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.rules.LeaderLease;
import io.pekkoraft.rules.TermRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.ElectionSafety;
import io.pekkoraft.testkit.safety.Quorums;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks terms, votes and leaders (invariants I1, I23, I26 and I29). This class also checks leader
 * stickiness: a member that has recently heard from a leader must not vote for another candidate.
 */
public final class ElectionChecks {

  /** The state that these checks track for one member. */
  private static final class Watched {
    long bootId;
    long contactNanos;

    /**
     * How long the member must refuse votes after its start. Before the restart, it may have
     * promised a leader not to vote for other candidates for this long.
     */
    long owedNanos;

    @Nullable NodeId contactLeader;
    long round;
    long roundTerm;
    long preVotes;
    long votes;
    long stoodNanos;

    /** The duration of the member's last successful election, including the pre-vote. */
    long electionNanos;

    /** How long the member had led in this term at its last heartbeat, excluding pauses. */
    long ranNanos;

    long beatAtNanos;

    /** For each peer, the value that {@code ranNanos} had when the peer last replied. */
    final long[] heardNanos;

    /** The send time of the newest heartbeat that each peer has answered. */
    final long[] answeredBeatNanos;

    /**
     * Whether, at any time in this term, a majority has answered a heartbeat within half an
     * election timeout.
     */
    boolean hadQuickAnswers;

    final long[] provenNanos;
    // the member's state before it began to handle the current message
    long term;
    long commitIndex;
    long lastHash;
    HardState hardState = HardState.INITIAL;
    RaftStatus.Role kind = RaftStatus.Role.FAILED;
    boolean foreign;
    boolean sticky;

    Watched(int size) {
      heardNanos = new long[size];
      answeredBeatNanos = new long[size];
      provenNanos = new long[size];
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final ElectionSafety<SimulatedMember> safety;
  private final LeadershipChecks leaderships;
  private final Watched[] watched;
  private final StickinessPromises[] promises;
  private long highestTerm;
  private boolean sticky = true;

  ElectionChecks(Simulator simulation, Invariants invariants, LeadershipChecks leaderships) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety = new ElectionSafety<>(invariants::violated);
    this.leaderships = leaderships;
    this.watched = new Watched[simulation.network().room()];
    this.promises = new StickinessPromises[watched.length];
    Arrays.setAll(promises, index -> new StickinessPromises());
  }

  /** Disables the stickiness checks, for tests that make members ignore that rule. */
  public void withoutStickiness() {
    sticky = false;
  }

  void started(SimulatedMember node, long bootId) {
    Watched w = new Watched(watched.length);
    w.bootId = bootId;
    w.contactNanos = node.localNanos();
    w.owedNanos = node.disk().hardState().holdOffNanos();
    watched[node.index()] = w;
  }

  /**
   * Called when the member's disk is wiped. Forgets its votes and its promises to refuse other
   * candidates, because they were stored on that disk.
   */
  void wiped(SimulatedMember node) {
    promises[node.index()].clear();
    safety.diskReplaced(node);
  }

  void stores(SimulatedMember node, HardState hardState) {
    safety.stored(node, hardState);
  }

  private long bit(SimulatedMember node) {
    return 1L << simulation.node(node.id()).index();
  }

  /**
   * Returns whether the members in the bit set {@code nodes} are a majority in the configuration of
   * the member {@code counting}.
   */
  private boolean isMajority(SimulatedMember counting, long nodes) {
    return Quorums.isMajority(
        counting.state().configuration(), id -> (nodes & bit(simulation.node(id))) != 0);
  }

  // --- a message arrives

  void arrives(SimulatedMember node, Envelope envelope) {
    Watched w = watched[node.index()];
    NodeState state = node.state();
    w.term = state.term();
    w.commitIndex = state.commitIndex();
    w.lastHash = state.log().lastHash();
    w.hardState = state.hardState();
    w.kind = node.kind();
    w.sticky = false;
    PeerMessage message = envelope.message();
    SimulatedMember from = simulation.member(envelope.header().from());
    w.foreign = ForeignSenders.isForeign(simulation, node, envelope);
    if (w.foreign || from == null || message.term() >= TermRule.LIMIT) {
      return;
    }
    boolean meantForThisBoot = envelope.header().toLife() == w.bootId;
    if (message instanceof PreVoteReply reply && reply.verdict().granted() && meantForThisBoot) {
      boolean current = reply.round() == w.round && reply.term() == w.roundTerm;
      if (current && w.kind == RaftStatus.Role.PRE_CANDIDATE) {
        w.preVotes |= bit(from);
      }
    } else if (message instanceof VoteReply reply
        && reply.verdict().granted()
        && meantForThisBoot
        && reply.term() == w.term
        && w.kind == RaftStatus.Role.CANDIDATE) {
      w.votes |= bit(from);
    } else if (w.kind == RaftStatus.Role.LEADER && meantForThisBoot && message.term() == w.term) {
      acknowledged(w, node, from, message);
      invariants.bounds().arrives(node, from, message);
    }
  }

  private static void acknowledged(
      Watched w, SimulatedMember leader, SimulatedMember from, PeerMessage message) {
    long sent =
        message instanceof HeartbeatReply reply
            ? reply.sentNanos()
            : message instanceof AppendReply reply
                ? reply.sentNanos()
                : message instanceof InstallSnapshotReply reply
                    ? reply.sentNanos()
                    : Long.MIN_VALUE;
    if (sent != Long.MIN_VALUE) {
      w.heardNanos[from.index()] = w.ranNanos;
    }
    if (message instanceof HeartbeatReply) {
      w.answeredBeatNanos[from.index()] = sent;
    }
    long promised = StickinessPromises.of(message);
    if (promised > 0) {
      long missing = Math.max(0, leader.electionTimeoutNanos() - promised);
      w.provenNanos[from.index()] = Math.max(w.provenNanos[from.index()], sent - missing);
    }
  }

  /**
   * Called when a leader's heartbeat timer has fired.
   *
   * @return the time since a majority last answered. To exclude the leader's own pauses, the time
   *     between two heartbeats counts as at most two heartbeat intervals
   */
  long quietNanosAtBeat(SimulatedMember leader) {
    Watched w = watched[leader.index()];
    long now = leader.localNanos();
    long interval = leader.settings().heartbeatInterval().toNanos();
    w.ranNanos += Math.min(now - w.beatAtNanos, 2 * interval);
    w.beatAtNanos = now;
    w.hadQuickAnswers |=
        now - byQuorum(leader, w.answeredBeatNanos, now) < leader.electionTimeoutNanos() / 2
            && !simulation.network().copies().isAny(); // leaders ignore duplicate processes
    return w.ranNanos - byQuorum(leader, w.heardNanos, w.ranNanos);
  }

  private long byQuorum(SimulatedMember leader, long[] ofOthers, long own) {
    return Quorums.reached(
        leader.state().configuration(),
        id -> id.equals(leader.id()) ? own : ofOthers[simulation.node(id).index()]);
  }

  /** Returns whether a majority acknowledged a message that was sent within the lease duration. */
  private boolean hasLease(SimulatedMember leader) {
    long quorum = byQuorum(leader, watched[leader.index()].provenNanos, leader.localNanos());
    return quorum > leaderships.namedSentNanos(leader)
        && LeaderLease.holds(quorum, leader.localNanos(), leaseNanos(leader));
  }

  private static long leaseNanos(SimulatedMember leader) {
    return LeaderLease.durationNanos(leader.electionTimeoutNanos(), leader.settings().driftBound());
  }

  /** Returns the time since a peer's last reply, excluding the leader's own pauses. */
  long silentNanos(SimulatedMember leader, SimulatedMember other) {
    Watched w = watched[leader.index()];
    return other == leader ? 0 : w.ranNanos - w.heardNanos[other.index()];
  }

  /** Returns how long the member has led in this term, excluding pauses. */
  long ledNanos(SimulatedMember leader) {
    return watched[leader.index()].ranNanos;
  }

  /**
   * Returns whether the leader may keep waiting for replies from a majority because its election
   * was slow. The leader may wait twice as long as its election took, up to eight election
   * timeouts. Normally this time is measured from the last reply of a majority. If a majority has
   * replied quickly at any time in this term, the network is no longer slow, so the time is
   * measured from the election instead.
   */
  boolean isExcusedBySlowElection(SimulatedMember leader, long quietNanos) {
    Watched w = watched[leader.index()];
    return (w.hadQuickAnswers ? w.ranNanos : quietNanos)
        < Math.min(2 * w.electionNanos, 8 * leader.electionTimeoutNanos());
  }

  void handled(SimulatedMember node, Envelope envelope, boolean dropped) {
    Watched w = watched[node.index()];
    NodeState state = node.state();
    PeerMessage message = envelope.message();
    boolean believable = !w.foreign && message.term() < TermRule.LIMIT;
    if (LeadershipChecks.leaderSpeaks(message)
        && believable
        && !dropped
        && message.term() == state.term()
        && !isUnable(node)
        && !ignoresAsCopy(node, envelope.header().from())) {
      invariants.check(
          node.kind() == RaftStatus.Role.FOLLOWER,
          "I26 a member that hears the leader follows it",
          node,
          () -> message.toString());
      w.contactNanos = node.localNanos();
      w.contactLeader = envelope.header().from();
      w.round = 0;
      leaderships.accepted(node, message);
      invariants.conduct().accepted(node);
    }
    SimulatedMember from = simulation.member(envelope.header().from());
    if (believable && !dropped && from != null && node.isLeader()) {
      invariants.bounds().handled(node, from, message);
    }
    String noChangeRule = noChangeRule(w, envelope, believable, dropped);
    if (noChangeRule != null) {
      invariants.check(
          state.hardState().equals(w.hardState)
              && state.commitIndex() == w.commitIndex
              && state.log().lastHash() == w.lastHash
              && node.kind() == w.kind,
          noChangeRule,
          node,
          () -> message.toString());
    }
  }

  /**
   * If this message must leave the member unchanged, returns the name of the invariant that says
   * so. Otherwise returns null.
   */
  private static @Nullable String noChangeRule(
      Watched w, Envelope envelope, boolean believable, boolean dropped) {
    PeerMessage message = envelope.message();
    if (!believable && !dropped) {
      return "I29 what is foreign changes nothing";
    }
    if (dropped || (message.answers() && envelope.header().toLife() != w.bootId)) {
      return "I29 what is meant for another boot id changes nothing";
    }
    boolean stale =
        message instanceof PreVoteReply reply
            && reply.verdict().granted()
            && w.kind != RaftStatus.Role.PRE_CANDIDATE;
    if (stale || message instanceof PreVoteRequest) {
      return "I26 a pre-vote changes nothing";
    }
    return w.sticky ? "conduct: a vote request refused for stickiness changes nothing" : null;
  }

  /** A member whose files are copies ignores a leader that may be deposed. */
  private static boolean ignoresAsCopy(SimulatedMember node, NodeId leader) {
    return node.disk().isCopy() && !leader.equals(node.status().leader());
  }

  private static boolean isUnable(SimulatedMember node) {
    return node.kind() == RaftStatus.Role.FAILED || node.kind() == RaftStatus.Role.RECOVERING;
  }

  // --- a message leaves

  void leaves(SimulatedMember node, Envelope envelope) {
    Watched w = watched[node.index()];
    NodeId to = envelope.header().to();
    if (to.equals(w.contactLeader)) {
      promises[node.index()].given(to, w.contactNanos, envelope.message());
    }
    if (envelope.message() instanceof PreVoteRequest request && request.round() != w.round) {
      w.round = request.round();
      w.roundTerm = request.term();
      w.preVotes = 0;
      w.stoodNanos = node.localNanos();
      simulation.counters().add(Counters.Kind.PRE_VOTE_ROUND);
    } else if (envelope.message() instanceof VoteReply reply && reply.verdict().granted()) {
      safety.granted(node, reply.term(), to, node.disk().hardState());
    }
  }

  // --- votes and roles

  void voteDecided(SimulatedMember node, NodeId candidate, boolean preVote, VoteVerdict verdict) {
    invariants.conduct().voteDecided(node, candidate, verdict);
    if (verdict == VoteVerdict.HOLD_OFF) {
      watched[node.index()].sticky = !preVote;
      simulation.counters().add(Counters.Kind.HELD_OFF);
      if (watched[node.index()].contactLeader == null) {
        simulation.counters().add(Counters.Kind.HELD_OFF_AFTER_START);
      }
    } else if (verdict.granted() && !node.isLeader()) {
      if (preVote || !leaderships.isLiftedFor(node)) {
        checkStickiness(node, candidate, preVote ? "a pre-vote" : "a vote");
      }
    }
  }

  private void checkStickiness(SimulatedMember node, NodeId asker, String what) {
    if (!sticky) {
      return;
    }
    Watched w = watched[node.index()];
    long quiet = node.localNanos() - w.contactNanos;
    invariants.check(
        asker.equals(w.contactLeader)
            || quiet
                >= Math.max(node.electionTimeoutNanos(), w.contactLeader == null ? w.owedNanos : 0),
        "leader stickiness",
        node,
        () ->
            what
                + " for "
                + asker
                + ", "
                + quiet / 1e6
                + " ms after "
                + (w.contactLeader == null ? "its start" : "hearing " + w.contactLeader));
    long leftNanos = promises[node.index()].leftNanos(asker, node.localNanos());
    invariants.check(
        leftNanos == 0,
        "leader stickiness",
        node,
        () ->
            what
                + " for "
                + asker
                + ", "
                + leftNanos / 1e6
                + " ms before its promise to refuse votes is over");
  }

  void roleChanged(SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term) {
    Watched w = watched[node.index()];
    highestTerm = Math.max(highestTerm, term);
    leaderships.roleChanged(node, from, to, term);
    invariants.conduct().roleChanged(node, from, to);
    if (to == RaftStatus.Role.CANDIDATE) {
      if (!(from == RaftStatus.Role.FOLLOWER && leaderships.isOrdered(node))) {
        invariants.check(
            from == RaftStatus.Role.PRE_CANDIDATE && isMajority(node, w.preVotes | bit(node)),
            "I26 an election follows a round that was won, or a live transfer",
            node,
            () ->
                "round "
                    + w.round
                    + " had "
                    + Long.bitCount(w.preVotes)
                    + " pre-votes from other members");
        checkStickiness(node, node.id(), "its own vote");
      }
      w.votes = 0;
      w.stoodNanos = from == RaftStatus.Role.FOLLOWER ? node.localNanos() : w.stoodNanos;
      simulation.counters().add(Counters.Kind.ELECTION);
    } else if (to == RaftStatus.Role.LEADER) {
      elected(node, w, term);
    } else if (from == RaftStatus.Role.LEADER && term == w.term) {
      simulation.counters().add(Counters.Kind.ABDICATION);
    } else if (from == RaftStatus.Role.CANDIDATE) {
      simulation.counters().add(Counters.Kind.ELECTION_LOST);
    }
    if (to != RaftStatus.Role.PRE_CANDIDATE) {
      w.round = 0;
    }
  }

  private void elected(SimulatedMember node, Watched w, long term) {
    safety.elected(node, node.id(), term);
    safety.countedOwnVote(node, term, node.id(), node.disk().hardState());
    invariants.check(
        isMajority(node, w.votes | bit(node)),
        "I1 a leader has a majority of votes",
        node,
        () -> Long.bitCount(w.votes) + " votes from other members");
    w.electionNanos = node.localNanos() - w.stoodNanos;
    w.ranNanos = 0;
    w.hadQuickAnswers = false;
    w.beatAtNanos = node.localNanos();
    Arrays.fill(w.heardNanos, 0);
    Arrays.fill(w.answeredBeatNanos, node.localNanos() - node.electionTimeoutNanos());
    Arrays.fill(w.provenNanos, Long.MIN_VALUE);
    invariants.commits().elected(node);
  }

  /**
   * Called when a member commits an entry. Checks that no leader of an earlier term still holds a
   * lease.
   */
  public void checkLeases(SimulatedMember committing) {
    for (SimulatedMember other : simulation.nodes()) {
      boolean older =
          other != committing
              && other.isLeader()
              && other.state().term() < committing.state().term();
      if (older) {
        invariants.check(
            !hasLease(other),
            "I23 a lease outlives no successor's commit",
            other,
            () -> committing + " commits");
      }
    }
  }

  /**
   * Returns the highest term that any member has entered. Messages with that term may still be in
   * flight after the member has crashed.
   */
  public long highestTerm() {
    return highestTerm;
  }
}
