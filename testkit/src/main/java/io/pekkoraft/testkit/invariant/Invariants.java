package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.SnapshotWay;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.rules.TermRule;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.engine.Checks;
import io.pekkoraft.testkit.engine.ReadOperation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.SafetyChecks;
import io.pekkoraft.testkit.workload.SimulatedState;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of the protocol simulator to all checks. They run after every event and, where
 * possible, at the cause: when a promise leaves, a role begins or a batch reaches the disk. They
 * rely on the simulator's knowledge of the whole run, not on what members believe. {@link
 * SafetyChecks} has those that the full-stack simulator runs too.
 */
public final class Invariants implements Checks {
  /** A received snapshot of so many parts counts as large: several times what is in flight. */
  public static final int MANY_PARTS = 24;

  private static final int FRAMES_SHOWN = 4;

  private final Simulator simulation;
  private final SafetyChecks<SimulatedMember> safety = new SafetyChecks<>(new SafetyRun());
  private final ElectionChecks elections;
  private final ConductChecks conduct;
  private final LeadershipChecks leaderships;
  private final LogChecks logs;
  private final MembersChecks members;
  private final AutopilotChecks autopilot;
  private final DismissalChecks dismissals;
  private final CommitChecks commits;
  private final AcknowledgementChecks acknowledgements;
  private final StateChecks states;
  private final BoundChecks bounds;
  private final ClientChecks clients;
  private final ReadChecks reads;
  private final SessionChecks sessions = new SessionChecks(this);
  private final TimerChecks timers;
  private final WitnessChecks witnesses = new WitnessChecks(this);
  private final EffectChecks effects = new EffectChecks(this);
  private final VersionChecks versions;
  private final List<Observer> observers = new ArrayList<>();
  private final Set<SimulatedMember> liars = new HashSet<>();

  Invariants(Simulator simulation) {
    this.simulation = simulation;
    this.clients = new ClientChecks(this);
    this.timers = new TimerChecks(simulation, this);
    this.versions = new VersionChecks(simulation, this);
    this.reads = new ReadChecks(simulation, this);
    this.commits = new CommitChecks(simulation, this, clients);
    this.acknowledgements = new AcknowledgementChecks(simulation, this, commits);
    this.states = new StateChecks(simulation, this, commits);
    this.bounds = new BoundChecks(simulation, this);
    this.members = new MembersChecks(simulation, this);
    this.autopilot = new AutopilotChecks(simulation, this);
    this.dismissals = new DismissalChecks(simulation, this);
    this.logs = new LogChecks(simulation, this, commits, states, bounds, members);
    this.leaderships = new LeadershipChecks(simulation, this);
    this.elections = new ElectionChecks(simulation, this, leaderships);
    this.conduct = new ConductChecks(simulation, this, elections);
  }

  /** The invariants of a simulator that {@link CheckedSimulator} has made. */
  public static Invariants of(Simulator simulation) {
    return (Invariants) simulation.invariants();
  }

  public ElectionChecks elections() {
    return elections;
  }

  public LeadershipChecks leaderships() {
    return leaderships;
  }

  public ConductChecks conduct() {
    return conduct;
  }

  public MembersChecks members() {
    return members;
  }

  public AutopilotChecks autopilot() {
    return autopilot;
  }

  SafetyChecks<SimulatedMember> safety() {
    return safety;
  }

  BoundChecks bounds() {
    return bounds;
  }

  public CommitChecks commits() {
    return commits;
  }

  public StateChecks states() {
    return states;
  }

  public ReadChecks reads() {
    return reads;
  }

  public ClientChecks clients() {
    return clients;
  }

  public SessionChecks sessions() {
    return sessions;
  }

  public TimerChecks timers() {
    return timers;
  }

  public EffectChecks effects() {
    return effects;
  }

  public VersionChecks versions() {
    return versions;
  }

  @Override
  public InvariantViolation violation(String invariant, String what) {
    return violation(null, invariant, what);
  }

  /**
   * @param node where it was noticed, if on one member
   */
  InvariantViolation violation(@Nullable SimulatedMember node, String invariant, String what) {
    return violation(node, invariant, invariant, what, null);
  }

  @Override
  public InvariantViolation violation(SimulatedMember node, StateMachineFailure failure) {
    return violation(
        node,
        StateMachineFailure.RULE,
        String.valueOf(failure.getMessage()),
        "on " + node + at(failure.origin()),
        failure.origin());
  }

  @Override
  public InvariantViolation violation(
      @Nullable SimulatedMember node,
      String invariant,
      String headline,
      String what,
      @Nullable Throwable cause) {
    simulation.tell(listener -> listener.violated(node, headline, what));
    InvariantViolation violation =
        new InvariantViolation(invariant, simulation.report(headline, what));
    if (cause != null) {
      violation.initCause(cause);
    }
    return violation;
  }

  /** The frames nearest to the cause. */
  private static String at(Throwable cause) {
    return Arrays.stream(cause.getStackTrace())
        .limit(FRAMES_SHOWN)
        .map(frame -> "\n    at " + frame)
        .collect(Collectors.joining());
  }

  /**
   * @param what told only if it does not hold: checks are many
   */
  public void check(boolean holds, String invariant, SimulatedMember node, Supplier<String> what) {
    if (!holds) {
      throw violation(node, invariant, node + "  --  " + what.get());
    }
  }

  // --- process starts

  @Override
  public void started(SimulatedMember node, long bootId) {
    while (observers.size() <= node.index()) {
      observers.add(new Observer(node));
    }
    observers.set(node.index(), new Observer(node));
    leaderships.started(node);
    elections.started(node, bootId);
    conduct.started(node);
    commits.started(node);
    logs.started(node);
    states.started(node);
    safety.forgetAppends(node);
    bounds.started(node);
    autopilot.started(node, bootId);
    dismissals.started(node, bootId);
  }

  @Override
  public void recovered(SimulatedMember node) {
    logs.recovered(node);
  }

  @Override
  public void expectFailure(SimulatedMember node) {
    observers.get(node.index()).failureExpected = true;
  }

  /** This member lies about its log: Raft does not promise that it is not elected. */
  public void expectLies(SimulatedMember node) {
    liars.add(node);
  }

  boolean lies(SimulatedMember node) {
    return liars.contains(node);
  }

  @Override
  public boolean mayFail(SimulatedMember node) {
    return observers.get(node.index()).failureExpected;
  }

  @Override
  public boolean hasFailed(SimulatedMember node) {
    return observers.get(node.index()).failed;
  }

  @Override
  public void expectAlarm(SimulatedMember node) {
    observers.get(node.index()).alarmExpected = true;
  }

  @Override
  public void wiped(SimulatedMember node) {
    safety.diskReplaced(node);
    elections.wiped(node);
  }

  @Override
  public List<String> alarms(SimulatedMember node) {
    return observers.get(node.index()).alarms;
  }

  @Override
  public NodeObserver observerOf(SimulatedMember node) {
    return observers.get(node.index());
  }

  @Override
  public void timerChanged(SimulatedMember node, Timeout timer) {
    conduct.touched(node, timer);
  }

  @Override
  public void published(SimulatedMember node, @Nullable Leadership leadership) {
    leaderships.published(node, leadership);
  }

  // --- clients and operators

  @Override
  public void proposed(Operation operation) {
    clients.proposed(operation);
  }

  @Override
  public void answered(Operation operation, Outcome outcome) {
    clients.answered(operation, outcome);
  }

  @Override
  public void answered(ReadOperation read, Outcome outcome) {
    reads.answered(read, outcome);
  }

  @Override
  public long mustSee(SimulatedMember node, ReadConsistency consistency) {
    return reads.mustSee(node, consistency);
  }

  @Override
  public void answeredInSession(long operation, Outcome outcome, boolean doubtful) {
    sessions.answered(operation, outcome, doubtful);
  }

  @Override
  public void changeAsked(SimulatedMember node, MembersOperation change) {
    autopilot.asked(change.members());
    members.asked(node, change);
  }

  @Override
  public void changeEnded(MembersOperation change, MembershipOutcome outcome) {
    members.ended(change, outcome);
  }

  @Override
  public void transferEnded(SimulatedMember asked, TransferOutcome outcome) {
    leaderships.ended(asked, outcome);
  }

  @Override
  public Configuration committedMembers() {
    return commits.membersAt(commits.index());
  }

  // --- messages

  @Override
  public void arrives(SimulatedMember node, Envelope envelope) {
    Observer observer = observers.get(node.index());
    observer.droppedNow = false;
    observer.absurdNow = envelope.message().term() >= TermRule.LIMIT;
    leaderships.arrives(node, envelope.message());
    elections.arrives(node, envelope);
    conduct.arrives(node, envelope.message());
    logs.arrives(node, envelope);
    autopilot.arrives(node, envelope.header());
    if (envelope.message() instanceof PeerMessage.AppendEntries append) {
      safety.offered(node, envelope.header().from(), append);
    }
  }

  @Override
  public void handled(SimulatedMember node, Envelope envelope) {
    elections.handled(node, envelope, observers.get(node.index()).droppedNow);
    logs.handled(node, envelope);
    conduct.handled(node);
    leaderships.handled(node);
  }

  @Override
  public void leaves(SimulatedMember node, Envelope envelope) {
    PeerMessage message = envelope.message();
    boolean failed = observers.get(node.index()).failed;
    check(
        !(failed && message.promises()),
        "I28 a failed member promises nothing",
        node,
        () -> message.toString());
    check(
        !(node.knowsItsLoss() && message.promises()),
        "I34 who has lost what it acknowledged promises nothing any more",
        node,
        () -> message.toString());
    dismissals.leaves(node, message);
    leaderships.leaves(node, envelope);
    elections.leaves(node, envelope);
    acknowledgements.leaves(node, message);
    witnesses.leaves(node, envelope);
    bounds.leaves(node, envelope);
    commits.leaves(node, envelope);
    conduct.leaves(node, envelope);
  }

  // --- disk and state machine

  @Override
  public void stores(SimulatedMember node, LogBatch batch) {
    dismissals.stores(node, batch.hardState());
    safety.stored(node, batch.hardState());
    logs.stores(node, batch);
  }

  @Override
  public void handed(SimulatedMember node, List<LogEntry> entries) {
    logs.look(node);
    states.handed(node, entries);
  }

  @Override
  public void handed(SimulatedMember node, SnapshotDescriptor snapshot) {
    if (snapshot.index() < states.handedIndex(node)) {
      logs.look(node); // the entry that leads back to an older state was committed just now
    }
    states.handed(node, snapshot);
  }

  @Override
  public OfStateMachine stateMachineOf(SimulatedMember node, SimulatedState state) {
    return new StateMachineChecks(this, node, state);
  }

  @Override
  public long appliedIndex(SimulatedMember node) {
    return states.appliedIndex(node);
  }

  @Override
  public void afterEvent(SimulatedMember node, Object what) {
    leaderships.afterEvent();
    if (node.isRunning()) {
      logs.look(node);
      if (what instanceof Timeout timer) {
        conduct.timedOut(node, timer);
      }
      check(
          !(observers.get(node.index()).failed && node.kind() != RaftStatus.Role.FAILED),
          "I28 a failed member stays so",
          node,
          () -> "");
    }
  }

  /** This run, as the checks that both simulators share see it. */
  private final class SafetyRun implements SafetyChecks.Run<SimulatedMember> {
    @Override
    public NodeId idOf(SimulatedMember node) {
      return node.id();
    }

    @Override
    public HardState durable(SimulatedMember node) {
      return node.disk().hardState();
    }

    @Override
    public void violated(SimulatedMember node, String invariant, String what) {
      check(false, invariant, node, () -> what);
    }
  }

  /** What one member says about itself while it runs. */
  private final class Observer implements NodeObserver {
    private final SimulatedMember node;
    private final List<String> alarms = new ArrayList<>();
    private boolean failureExpected;
    private boolean failed;
    private boolean alarmExpected;
    private boolean droppedNow;
    private boolean absurdNow;
    private long stoppedAt;

    private Observer(SimulatedMember node) {
      this.node = node;
    }

    @Override
    public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
      simulation.trace(node, from + " -> " + to + "  term " + term + "  (" + reason + ")");
      simulation.tell(listener -> listener.roleChanged(node, from, to, term, reason));
      check(
          !node.isDamaged() || to == RaftStatus.Role.FAILED,
          "I28 a member whose log is damaged takes no part",
          node,
          () -> from + " -> " + to);
      elections.roleChanged(node, from, to, term);
      if (to == RaftStatus.Role.PRE_CANDIDATE || to == RaftStatus.Role.CANDIDATE) {
        members.stands(node, logs.members(node, false), logs.members(node, true));
      }
    }

    @Override
    public void autopilot(AutopilotRule.Decision decision) {
      autopilot.decided(node, decision);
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
      if (trouble.contains("entries behind")) {
        simulation.counters().add(Counters.Kind.HINDERED_BY_APPLYING);
      }
      conduct.hindered(node, !trouble.isEmpty());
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
      elections.voteDecided(node, candidate, preVote, verdict);
    }

    @Override
    public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
      droppedNow = true;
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
      if (absurdNow) {
        simulation.counters().add(Counters.Kind.ABSURD_TERM);
      }
      check(
          failureExpected
              || alarmExpected
              || absurdNow
              || isOfDifference(what)
              || simulation.network().copies().isAny(),
          "nobody lies here, so there is no alarm",
          node,
          () -> what);
    }

    private boolean isOfDifference(String alarm) {
      return simulation.options().membersDiffer() && alarm.startsWith("pekko-raft.election-timeout is ");
    }

    @Override
    public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
      stoppedAt = why.index();
      simulation.note(node, why.toString());
    }

    @Override
    public void versionInForce(int version) {
      simulation.note(node, "version " + version + " of the state machine is in force");
    }

    @Override
    public void resultsDiffer(long index, NodeId other) {
      simulation.note(node, "another result at " + index + " than on " + other);
      check(
          simulation.workload().runsApplication(),
          "nobody's results differ, so nobody says so",
          node,
          () -> index + ", and " + other);
    }

    @Override
    public void appliesAgain(long index) {
      if (index >= stoppedAt) {
        simulation.counters().add(Counters.Kind.STATE_TAKEN);
      }
      simulation.note(node, "applies again, from the state of " + index);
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
      check(
          failureExpected || node.knowsItsLoss(),
          "a member fails only if its storage does",
          node,
          () -> reason + ": " + cause + at(cause));
    }
  }
}
