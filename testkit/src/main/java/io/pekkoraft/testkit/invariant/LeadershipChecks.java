package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks leadership transfers, and the {@link Leadership} objects through which a leader tells its
 * application about its term and its lease (invariants I23, I30).
 */
public final class LeadershipChecks {

  /** The state that these checks track for one member. */
  private static final class Watched {
    long bootNanos;
    // Of the messages that this member has accepted from a leader, these three fields describe the
    // one with the latest send time.
    long heardTerm;
    long heardSentNanos;
    long heardTransfer;
    // the request that is being handled
    @Nullable VoteRequest asked;
    @Nullable TimeoutNow ordered;
    // the member's state while it is a leader
    long ledTerm;
    boolean electedByTransfer;
    long electedNanos;
    long namedNow;
    long namedSentNanos;
    // the id of the transfer that made this member a candidate, or 0
    long standsFor;
    @Nullable Leadership published;
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final Watched[] watched;
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private long newestTerm;

  LeadershipChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.watched = new Watched[simulation.network().room()];
  }

  void started(SimulatedMember node) {
    Watched w = new Watched();
    w.bootNanos = node.localNanos();
    watched[node.index()] = w;
  }

  private Watched of(SimulatedMember node) {
    return watched[node.index()];
  }

  // --- messages

  void arrives(SimulatedMember node, PeerMessage message) {
    Watched w = of(node);
    w.asked = message instanceof VoteRequest request ? request : null;
    w.ordered = message instanceof TimeoutNow now ? now : null;
  }

  void handled(SimulatedMember node) {
    Watched w = of(node);
    w.asked = null;
    w.ordered = null;
  }

  /**
   * Records a message that the member has accepted from a leader, if it was sent later than all
   * previous ones.
   */
  void accepted(SimulatedMember node, PeerMessage message) {
    Watched w = of(node);
    long sent = sentNanos(message);
    if (message.term() > w.heardTerm || sent > w.heardSentNanos) {
      w.heardTerm = message.term();
      w.heardSentNanos = sent;
      w.heardTransfer = transferIdOf(message);
    }
  }

  void leaves(SimulatedMember node, Envelope envelope) {
    PeerMessage message = envelope.message();
    Watched w = of(node);
    if (leaderSpeaks(message)) {
      w.namedNow = transferIdOf(message);
      if (w.namedNow != 0) {
        w.namedSentNanos = Math.max(w.namedSentNanos, sentNanos(message));
      }
    }
    if (transferIdOf(message) != 0 || message instanceof TimeoutNow) {
      Leadership leadership = node.running().leadership();
      invariants.check(
          leadership == null && (w.published == null || w.published.isOver()),
          "I23 a leadership ends before a word of its transfer leaves",
          node,
          () -> envelope.toString());
    }
  }

  static boolean leaderSpeaks(PeerMessage message) {
    return message instanceof Heartbeat
        || message instanceof AppendEntries
        || message instanceof InstallSnapshot;
  }

  private static long sentNanos(PeerMessage message) {
    return message instanceof Heartbeat heartbeat
        ? heartbeat.sentNanos()
        : message instanceof AppendEntries append
            ? append.sentNanos()
            : ((InstallSnapshot) message).sentNanos();
  }

  private static long transferIdOf(PeerMessage message) {
    return message instanceof Heartbeat heartbeat
        ? heartbeat.transferId()
        : message instanceof AppendEntries append
            ? append.transferId()
            : message instanceof InstallSnapshot install ? install.transferId() : 0;
  }

  // --- transfers, during which a member may vote although it has just heard from a leader

  /**
   * Returns whether the current vote request is part of a leadership transfer that the leader has
   * announced to this member.
   */
  boolean isLiftedFor(SimulatedMember node) {
    VoteRequest asked = of(node).asked;
    return asked != null && isLive(node, asked.transferId(), asked.term());
  }

  private boolean isLive(SimulatedMember node, long transfer, long term) {
    Watched w = of(node);
    return transfer != 0
        && transfer == w.heardTransfer
        && term == w.heardTerm + 1
        && node.localNanos() - w.bootNanos >= node.electionTimeoutNanos();
  }

  /**
   * Returns whether the member stands for election because a leadership transfer to it is in
   * progress.
   */
  boolean isOrdered(SimulatedMember node) {
    TimeoutNow ordered = of(node).ordered;
    return ordered != null && isLive(node, ordered.transferId(), ordered.term() + 1);
  }

  // --- roles

  public void roleChanged(
      SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term) {
    Watched w = of(node);
    if (from == RaftStatus.Role.LEADER) {
      w.heardTerm = w.ledTerm;
      w.heardSentNanos = Long.MAX_VALUE;
      w.heardTransfer = w.namedNow;
    }
    if (to == RaftStatus.Role.CANDIDATE) {
      w.standsFor = w.ordered == null ? 0 : w.ordered.transferId();
    } else if (to == RaftStatus.Role.LEADER) {
      elected(node, w, term);
    }
  }

  private void elected(SimulatedMember node, Watched w, long term) {
    leaders.put(term, node.id());
    newestTerm = Math.max(newestTerm, term);
    w.ledTerm = term;
    w.electedByTransfer = w.standsFor != 0;
    w.electedNanos = node.localNanos();
    w.namedNow = 0;
    w.namedSentNanos = Long.MIN_VALUE;
    if (w.electedByTransfer) {
      simulation.counters().add(Counters.Kind.ELECTED_BY_TRANSFER);
    }
  }

  /** Returns the send time of the leader's latest message that announced a transfer. */
  public long namedSentNanos(SimulatedMember leader) {
    return of(leader).namedSentNanos;
  }

  // --- published leaderships

  public void published(SimulatedMember node, @Nullable Leadership now) {
    Watched w = of(node);
    if (now != null) {
      invariants.check(
          now.term() == w.ledTerm && now.byTransfer() == w.electedByTransfer,
          "I30 a leadership is of the term that was won",
          node,
          () -> now.term() + (now.byTransfer() ? " by transfer" : ""));
      invariants.check(
          invariants.commits().termAt(invariants.appliedIndex(node)) == now.term(),
          "I30 a leadership begins when an entry of its term is applied",
          node,
          () ->
              "term " + now.term() + ", but the applied index is " + invariants.appliedIndex(node));
      invariants.check(
          now.quorumSentNanos() > w.namedSentNanos,
          "I23 a leadership counts nothing from before an abort",
          node,
          () -> now.quorumSentNanos() + " after " + w.namedSentNanos);
    }
    w.published = now;
  }

  /** Checks that no member holds a leader lease once a later term has a leader. */
  void afterEvent() {
    for (SimulatedMember node : simulation.network().copies().allProcesses()) {
      Leadership published = node.isRunning() ? of(node).published : null;
      if (published == null) {
        continue;
      }
      boolean overtaken =
          published.term() < newestTerm && !simulation.options().driftsBeyondBound();
      if (overtaken) {
        invariants.check(
            !published.holds(node.localNanos()),
            "I23 no lease holds while a later term has a leader",
            node,
            () -> "term " + newestTerm + " is led by " + leaders.get(newestTerm));
      }
      // A lease must not start before the leader's election. The check is skipped while the leader
      // holds no lease. It is also skipped if the members' election timeouts differ, because a
      // leader shortens its lease for a voter with a shorter timeout by moving the lease's start
      // back.
      invariants.check(
          published.quorumSentNanos() >= of(node).electedNanos
              || !published.holds(node.localNanos())
              || simulation.options().membersDiffer(),
          "I23 a leadership does not count its election",
          node,
          () -> "term " + published.term());
    }
  }

  // --- how transfers end

  public void ended(SimulatedMember asked, TransferOutcome outcome) {
    if (outcome instanceof TransferOutcome.Transferred transferred) {
      invariants.check(
          transferred.leader().equals(leaders.get(transferred.term())),
          "a transfer names the leader that there is",
          asked,
          () -> outcome.toString());
      simulation.counters().add(Counters.Kind.TRANSFERRED);
    } else if (outcome instanceof TransferOutcome.Aborted) {
      simulation.counters().add(Counters.Kind.TRANSFER_ABORTED);
    } else {
      simulation.counters().add(Counters.Kind.TRANSFER_REFUSED);
    }
  }
}
