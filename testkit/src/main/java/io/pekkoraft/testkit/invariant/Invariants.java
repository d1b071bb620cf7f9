package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.engine.Checks;
import io.pekkoraft.testkit.engine.ReadOperation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.ProcessSafety;
import io.pekkoraft.testkit.workload.SimulatedState;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of the protocol simulator to all checks. The checks run after every event, and
 * many also run at the moment when a reply is sent, a role begins or a batch reaches the disk. They
 * rely on the simulator's knowledge of the whole run, not on what members believe. Checks that are
 * shared with the full-stack simulator and the incident tool are in the package {@code safety}.
 */
public final class Invariants implements Checks {

  private static final int FRAMES_SHOWN = 4;

  private final Simulator simulation;
  private final ProcessSafety<SimulatedMember> processSafety = new ProcessSafety<>(this::violated);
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
  private final Map<SimulatedMember, ProcessChecks> processes = new HashMap<>();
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

  /** Returns the invariants of a simulator that {@link CheckedSimulator} has created. */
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

  LogChecks logs() {
    return logs;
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

  @Override
  public void effectGivenUp(SessionRequest.EffectDone removal) {
    effects.givenUp(removal);
  }

  public VersionChecks versions() {
    return versions;
  }

  @Override
  public InvariantViolation violation(String invariant, String what) {
    return violation(null, invariant, what);
  }

  /**
   * @param node the member on which the violation was detected, if any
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

  /** Formats the top frames of a stack trace. */
  static String at(Throwable cause) {
    return Arrays.stream(cause.getStackTrace())
        .limit(FRAMES_SHOWN)
        .map(frame -> "\n    at " + frame)
        .collect(Collectors.joining());
  }

  /**
   * @param what the details, which are computed only for a violation
   */
  public void check(boolean holds, String invariant, SimulatedMember node, Supplier<String> what) {
    if (!holds) {
      violated(node, invariant, what.get());
    }
  }

  /**
   * Throws a violation, which ends the run. The checks of the package {@code safety} call this
   * method.
   */
  @SuppressWarnings("DoNotCallSuggester") // always throws by design
  void violated(SimulatedMember node, String invariant, String what) {
    throw violation(node, invariant, node + "  --  " + what);
  }

  // --- process starts

  /** Returns the checks of the member's latest process. */
  private ProcessChecks processOf(SimulatedMember node) {
    return Objects.requireNonNull(processes.get(node), "the member was never started");
  }

  @Override
  public void started(SimulatedMember node, long bootId) {
    processes.put(node, new ProcessChecks(simulation, this, processSafety, node, bootId));
    leaderships.started(node);
    elections.started(node, bootId);
    conduct.started(node);
    commits.started(node);
    logs.started(node);
    states.started(node);
    acknowledgements.started(node);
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
    processOf(node).expectFailure();
  }

  /**
   * Declares that the test makes this member lie about its log. The checks then allow it to be
   * elected without all committed entries.
   */
  public void expectLies(SimulatedMember node) {
    liars.add(node);
  }

  boolean lies(SimulatedMember node) {
    return liars.contains(node);
  }

  @Override
  public boolean mayFail(SimulatedMember node) {
    return processOf(node).mayFail();
  }

  @Override
  public boolean hasFailed(SimulatedMember node) {
    return processOf(node).hasFailed();
  }

  @Override
  public void expectAlarm(SimulatedMember node) {
    processOf(node).expectAlarm();
  }

  @Override
  public void wiped(SimulatedMember node) {

    elections.wiped(node);
  }

  @Override
  public List<String> alarms(SimulatedMember node) {
    return processOf(node).alarms();
  }

  @Override
  public NodeObserver observerOf(SimulatedMember node) {
    return processOf(node);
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
    processOf(node).arrives(envelope);
    leaderships.arrives(node, envelope.message());
    elections.arrives(node, envelope);
    conduct.arrives(node, envelope.message());
    logs.arrives(node, envelope);
    autopilot.arrives(node, envelope.header());
    acknowledgements.arrives(node, envelope);
  }

  @Override
  public void handled(SimulatedMember node, Envelope envelope) {
    elections.handled(node, envelope, processOf(node).hasDropped());
    logs.handled(node, envelope);
    conduct.handled(node);
    leaderships.handled(node);
  }

  @Override
  public void leaves(SimulatedMember node, Envelope envelope) {
    PeerMessage message = envelope.message();
    processOf(node).leaves(envelope);
    dismissals.leaves(node, message);
    leaderships.leaves(node, envelope);
    elections.leaves(node, envelope);
    acknowledgements.leaves(node, message);
    witnesses.leaves(node, envelope);
    states.leaves(node, message);
    bounds.leaves(node, envelope);
    commits.leaves(node, envelope);
    conduct.leaves(node, envelope);
  }

  // --- disk and state machine

  @Override
  public void stores(SimulatedMember node, LogBatch batch) {
    dismissals.stores(node, batch.hardState());
    elections.stores(node, batch.hardState());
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
      // The member rolls its state back because an operator has told it to skip a command. The log
      // entry that orders the skip was committed during the current event, so the checks must learn
      // of that commit before they see the rollback.
      logs.look(node);
    }
    states.handed(node, snapshot);
  }

  @Override
  public void foundTableFull(SimulatedMember node) {
    states.foundTableFull(node);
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
      processOf(node).afterEvent();
    }
  }
}
