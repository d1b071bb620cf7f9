package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ResultChangedException;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.rules.TermRule;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.ProcessSafety;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Observes one process of a member. This class checks the process's failures and its alarms, which
 * are warnings about events that should not occur. It passes the process's decisions to the other
 * checks and to the simulator's listeners.
 */
public final class ProcessChecks implements NodeObserver {
  /**
   * A snapshot with at least this many parts counts as large. This is several times as many parts
   * as can be in flight at once.
   */
  public static final int MANY_PARTS = 24;

  private final Simulator simulation;
  private final Invariants invariants;
  private final ProcessSafety<SimulatedMember> safety;
  private final SimulatedMember node;
  private final List<String> alarms = new ArrayList<>();

  /**
   * For each leader whose election timeout differs from this member's, the leader's timeout that
   * this process has already reported in an alarm.
   */
  private final Map<NodeId, Long> reportedTimeouts = new HashMap<>();

  private boolean failureExpected;
  private boolean failed;
  private boolean alarmExpected;
  private long stoppedAt;

  // the message that arrived last
  private @Nullable Envelope arrived;
  private boolean dropped;

  ProcessChecks(
      Simulator simulation,
      Invariants invariants,
      ProcessSafety<SimulatedMember> safety,
      SimulatedMember node,
      long bootId) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety = safety;
    this.node = node;
    safety.started(node);
    safety.usesBootId(node, bootId);
  }

  void expectFailure() {
    failureExpected = true;
  }

  void expectAlarm() {
    alarmExpected = true;
  }

  boolean mayFail() {
    return failureExpected;
  }

  boolean hasFailed() {
    return failed;
  }

  List<String> alarms() {
    return alarms;
  }

  /** Whether the process has dropped the message that arrived last. */
  boolean hasDropped() {
    return dropped;
  }

  // --- events from the simulator

  void arrives(Envelope envelope) {
    arrived = envelope;
    dropped = false;
  }

  void leaves(Envelope envelope) {
    PeerMessage message = envelope.message();
    invariants.check(
        !(failed && message.promises()),
        "I28 a failed member promises nothing",
        node,
        () -> message.toString());
    invariants.check(
        !(node.knowsItsLoss() && message.promises()),
        "I34 who has lost what it acknowledged promises nothing any more",
        node,
        () -> message.toString());
    safety.usesBootId(node, envelope.header().fromLife());
  }

  void afterEvent() {
    if (failed) {
      safety.roleAfterFailure(node, node.kind());
    }
  }

  // --- events from the process

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    simulation.trace(node, from + " -> " + to + "  term " + term + "  (" + reason + ")");
    simulation.tell(listener -> listener.roleChanged(node, from, to, term, reason));
    if (to != RaftStatus.Role.FAILED) {
      safety.takesPart(node, node.isDamaged() ? "its log was damaged" : null, to);
    }
    invariants.elections().roleChanged(node, from, to, term);
    if (to == RaftStatus.Role.PRE_CANDIDATE || to == RaftStatus.Role.CANDIDATE) {
      invariants
          .members()
          .stands(
              node, invariants.logs().members(node, false), invariants.logs().members(node, true));
    }
  }

  @Override
  public void autopilot(AutopilotRule.Decision decision) {
    invariants.autopilot().decided(node, decision);
  }

  @Override
  public void fetches(SnapshotDescriptor snapshot, NodeId from) {
    if (!simulation.node(from).isLeader()) {
      simulation.counters().add(Counters.Kind.FETCH_FROM_FOLLOWER);
    }
  }

  @Override
  public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
    long parts = bytes / simulation.settings().snapshotPartBytes();
    if (way == SnapshotWay.RECEIVED && parts >= MANY_PARTS) {
      simulation.counters().add(Counters.Kind.MANY_PARTS_RECEIVED);
    }
  }

  @Override
  public void hindered(String trouble) {
    if (node.trouble() == StallDetector.Trouble.BEHIND) {
      simulation.counters().add(Counters.Kind.HINDERED_BY_APPLYING);
    }
    invariants.conduct().hindered(node, !trouble.isEmpty());
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    simulation.tell(listener -> listener.leaderKnown(node, leader, term));
  }

  @Override
  public void leading(@Nullable Leadership leadership) {
    simulation.tell(listener -> listener.leading(node, leadership));
  }

  @Override
  public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
    simulation.tell(listener -> listener.voteDecided(node, candidate, preVote, verdict));
    invariants.elections().voteDecided(node, candidate, preVote, verdict);
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    dropped = true;
    simulation.tell(listener -> listener.refused(node, verdict));
    if (verdict == IdentityRule.Verdict.OTHER_LIFE) {
      simulation.counters().add(Counters.Kind.OTHER_LIFE);
    } else {
      simulation.counters().add(Counters.Kind.FOREIGN_DROPPED);
    }
  }

  @Override
  public void alarm(String what) {
    alarms.add(what);
    simulation.trace(node, "alarm: " + what);
    simulation.tell(listener -> listener.alarm(node, what));
    boolean timeoutMismatch = isNewTimeoutMismatch();
    boolean absurdTerm = arrived != null && arrived.message().term() >= TermRule.LIMIT;
    if (absurdTerm) {
      simulation.counters().add(Counters.Kind.ABSURD_TERM);
    }
    invariants.check(
        failureExpected
            || alarmExpected
            || absurdTerm
            || (timeoutMismatch && simulation.options().membersDiffer())
            || simulation.network().copies().isAny(),
        "nobody lies here, so there is no alarm",
        node,
        () -> what);
  }

  /**
   * Returns whether the current alarm is about a leader whose election timeout differs from this
   * member's. A member records such a mismatch just before it raises the alarm.
   */
  private boolean isNewTimeoutMismatch() {
    Map<NodeId, Long> now = node.reportedTimeouts();
    boolean isNew = !now.equals(reportedTimeouts);
    reportedTimeouts.putAll(now);
    return isNew;
  }

  @Override
  public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
    stoppedAt = why.index();
    simulation.note(node, why.toString());
    invariants.check(
        simulation.workload().runsApplication() || !(cause instanceof ResultChangedException),
        "nobody's results differ, so nobody says so",
        node,
        () -> "its result at index " + why.index() + " differs from its own past");
  }

  @Override
  public void versionInForce(int version) {
    simulation.note(node, "version " + version + " of the state machine is in force");
  }

  @Override
  public void resultsDiffer(long index, NodeId other) {
    simulation.note(node, "has a different result at " + index + " than on " + other);
    invariants.check(
        simulation.workload().runsApplication(),
        "nobody's results differ, so nobody says so",
        node,
        () -> "its result at index " + index + " differs from that of " + other);
  }

  @Override
  public void appliesAgain(long index) {
    if (index >= stoppedAt) {
      simulation.counters().add(Counters.Kind.STATE_TAKEN);
    }
    simulation.note(node, "applies commands again, from the state of index " + index);
  }

  @Override
  public void failed(String reason, Throwable cause) {
    failed = true;
    if (node.isDamaged()) {
      simulation.counters().add(Counters.Kind.DAMAGE_FOUND);
    }
    if (!failureExpected) {
      simulation.note(node, cause.toString());
    }
    invariants.check(
        failureExpected || node.knowsItsLoss(),
        "a member fails only if its storage does",
        node,
        () -> reason + ": " + cause + Invariants.at(cause));
  }
}
