package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules that liveness depends on, so that a bug is found before the group stalls. It
 * also checks that a pre-vote request does not reset the election timer (invariant I26).
 */
public final class ConductChecks {

  /** The state that these checks track for one member. */
  private static final class Watched {
    /** The time at which the follower began to wait for a leader. */
    long waitsSinceNanos;

    /** Whether the member reports a stalled disk or state machine. */
    boolean hindered;

    /** The message that the member is handling, or null between messages. */
    @Nullable PeerMessage message;

    /**
     * Whether the current message has caused a role change from follower to follower, as a newer
     * term does.
     */
    boolean stayedFollower;

    // for a leader: the commit index that it last sent to each follower in this term
    long toldTerm;
    final long[] told;

    Watched(int size) {
      told = new long[size];
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final ElectionChecks elections;
  private final Watched[] watched;

  ConductChecks(Simulator simulation, Invariants invariants, ElectionChecks elections) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.elections = elections;
    this.watched = new Watched[simulation.network().room()];
  }

  void started(SimulatedMember node) {
    watched[node.index()] = new Watched(watched.length);
    waitsAgain(node);
  }

  private void waitsAgain(SimulatedMember node) {
    watched[node.index()].waitsSinceNanos = node.localNanos();
  }

  public void roleChanged(SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to) {
    boolean follows = to == RaftStatus.Role.FOLLOWER;
    watched[node.index()].stayedFollower = follows && from == to;
    if (follows && from != to) {
      waitsAgain(node);
    }
  }

  // --- messages

  void arrives(SimulatedMember node, PeerMessage message) {
    watched[node.index()].message = message;
  }

  /** Called when the member has accepted a message from a leader. */
  void accepted(SimulatedMember node) {
    waitsAgain(node);
  }

  void handled(SimulatedMember node) {
    watched[node.index()].message = null;
    watched[node.index()].stayedFollower = false;
  }

  /** Called when a timer is armed or cancelled. */
  public void touched(SimulatedMember node, Timeout timer) {
    invariants.check(
        !(timer == Timeout.ELECTION && watched[node.index()].message instanceof PreVoteRequest),
        "I26 a pre-vote leaves the election timer alone",
        node,
        () -> String.valueOf(watched[node.index()].message));
    invariants.check(
        !(timer == Timeout.ELECTION && watched[node.index()].stayedFollower),
        "conduct: a newer term alone restarts no election timer",
        node,
        () -> String.valueOf(watched[node.index()].message));
  }

  void voteDecided(SimulatedMember node, NodeId candidate, VoteVerdict verdict) {
    PeerMessage message = watched[node.index()].message;
    if (message instanceof PreVoteRequest request) {
      checkJudged(
          node, candidate, request.last(), verdict, "conduct: a pre-vote is judged by the log");
    } else if (message instanceof VoteRequest request) {
      checkJudged(node, candidate, request.last(), verdict, "conduct: a vote is judged by the log");
      if (verdict.granted()) {
        waitsAgain(node);
      }
    }
  }

  private void checkJudged(
      SimulatedMember node, NodeId candidate, LogPosition last, VoteVerdict verdict, String rule) {
    SimulatedMember asking = simulation.member(candidate);
    if (asking != null && invariants.lies(asking)) {
      return;
    }
    boolean behind =
        last.compareTo(node.state().log().last()) < 0
            || last.compareTo(node.state().heardCommitted()) < 0;
    invariants.check(
        behind ? !verdict.granted() : verdict != VoteVerdict.LOG_BEHIND,
        rule,
        node,
        () -> verdict + " for " + candidate + " with " + last);
  }

  /**
   * For each member that the leader has just admitted, forgets which commit index and which appends
   * the leader has sent to it.
   */
  void admitted(SimulatedMember leader, Configuration before, Configuration now) {
    for (Member member : now.members()) {
      if (!before.has(member.id(), member.incarnation())) {
        SimulatedMember newcomer = simulation.node(member.id());
        watched[leader.index()].told[newcomer.index()] = 0;
        invariants.bounds().admitted(leader, newcomer);
      }
    }
  }

  /**
   * Checks that the commit index in a heartbeat never decreases, and does not exceed the leader's
   * own commit index. It is allowed to lie beyond the end of the follower's log.
   */
  void leaves(SimulatedMember node, Envelope envelope) {
    SimulatedMember to = simulation.member(envelope.header().to());
    if (!(envelope.message() instanceof Heartbeat heartbeat)
        || to == null
        || simulation.network().copies().isCopied(to)) {
      return;
    }
    Watched w = watched[node.index()];
    if (w.toldTerm != heartbeat.term()) {
      w.toldTerm = heartbeat.term();
      Arrays.fill(w.told, 0);
    }
    long commit = heartbeat.commitIndex();
    long before = w.told[to.index()];
    invariants.check(
        commit >= before,
        "conduct: the commit that a follower is told never falls",
        node,
        () -> before + " -> " + commit + " to " + to.id());
    w.told[to.index()] = commit;
    invariants.check(
        commit == 0 || commit <= node.state().commitIndex(),
        "conduct: a heartbeat names no more than is committed",
        node,
        () -> commit + " to " + to);
  }

  // --- time

  /** Called after a timer has fired and the member has handled it. */
  public void timedOut(SimulatedMember node, Timeout timer) {
    if (timer == Timeout.HEARTBEAT) {
      heartbeat(node);
    } else if (timer == Timeout.ELECTION
        && node.kind() == RaftStatus.Role.FOLLOWER
        && simulation.configuration().isVoter(node.id())
        && node.state().configuration().isVoter(node.id())
        && !node.isOut()
        && !node.member().witness()
        && !node.running().storage().hasVerdict() // a contradicted member lets the others go first
        && !simulation.network().copies().isCopied(node)) {
      long quiet = node.localNanos() - watched[node.index()].waitsSinceNanos;
      invariants.check(
          quiet < 2 * node.roundFactor() * simulation.electionTimeoutNanos(),
          "conduct: a follower that hears no leader asks for an election",
          node,
          () -> "it has waited for " + quiet / 1_000_000 + " ms");
    }
  }

  void hindered(SimulatedMember node, boolean hindered) {
    watched[node.index()].hindered = hindered;
  }

  /**
   * Checks that a leader steps down when no majority has answered it for an election timeout, and
   * not earlier.
   */
  private void heartbeat(SimulatedMember node) {
    long quiet = elections.quietNanosAtBeat(node);
    boolean lost = quiet >= node.electionTimeoutNanos();
    invariants.check(
        !(lost && node.isLeader()) || elections.isExcusedBySlowElection(node, quiet),
        "conduct: a leader without a majority gives up",
        node,
        () -> "no majority has answered for " + quiet / 1_000_000 + " ms");
    invariants.check(
        lost
            || node.kind() != RaftStatus.Role.FOLLOWER
            || watched[node.index()].hindered
            || !node.state().configuration().isVoter(node.id())
            || simulation.network().copies().isAny(), // leaders ignore duplicate processes
        "conduct: a leader gives its peers time to answer",
        node,
        () -> "it gave up after " + quiet / 1_000_000 + " ms");
  }
}
