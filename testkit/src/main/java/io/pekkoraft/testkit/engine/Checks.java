package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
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
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.workload.SimulatedState;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The interface between a {@link Simulator} and its invariants. The simulator reports events, and
 * can query facts about the run. Any method that reports an event may throw an {@link
 * InvariantViolation}. The package {@code invariant} has the implementation.
 */
public interface Checks {

  // --- processes

  void started(SimulatedMember node, long bootId);

  /** The process has read its log. */
  void recovered(SimulatedMember node);

  /**
   * The member's disk was replaced, so the member lacks its votes and the entries that it has
   * acknowledged.
   */
  void wiped(SimulatedMember node);

  /** Returns the observer for the member's current process. */
  NodeObserver observerOf(SimulatedMember node);

  /** A timer is started or cancelled. */
  void timerChanged(SimulatedMember node, Timeout timer);

  /**
   * @param leadership null if the member says that it does not lead
   */
  void published(SimulatedMember node, @Nullable Leadership leadership);

  /**
   * @param what the event that the member has just handled
   */
  void afterEvent(SimulatedMember node, Object what);

  // --- messages

  void arrives(SimulatedMember node, Envelope envelope);

  void handled(SimulatedMember node, Envelope envelope);

  void leaves(SimulatedMember node, Envelope envelope);

  // --- disk and state machine

  /** A batch reaches the disk. */
  void stores(SimulatedMember node, LogBatch batch);

  /** Committed entries are handed to the state machine. */
  void handed(SimulatedMember node, List<LogEntry> entries);

  /** The state machine is told to restore a snapshot. */
  void handed(SimulatedMember node, SnapshotDescriptor snapshot);

  /** The test gives an effect up, so the log may mark it as done although it has not succeeded. */
  void effectGivenUp(SessionRequest.EffectDone removal);

  /** The member is about to roll back, in order to pass the limit on timers or effects. */
  void foundTableFull(SimulatedMember node);

  /** Returns the checks for the state machine of one process. */
  OfStateMachine stateMachineOf(SimulatedMember node, SimulatedState state);

  /** Receives the events that occur in one process's state machine. */
  interface OfStateMachine {
    /**
     * Returns a wrapper of the context that records the timers started through it.
     *
     * @param operation the number that the test kit gave to the command being applied, or 0 if it
     *     has none
     */
    CommandContext watched(CommandContext context, long operation);

    void timerDue(String name);

    void effectBegun(Effect effect);

    void effectWorked(Effect effect);

    /**
     * The entry is not applied, because the state machine's own store already contains its changes.
     */
    void held(LogEntry entry, long stateIndex);

    /**
     * @param called the command that was passed to the state machine for this entry; null if the
     *     state machine was not called
     */
    void applied(LogEntry entry, byte[] result, @Nullable LogEntry called, ProtocolState own);

    /** A witness, which has no state machine, has processed a committed entry. */
    void witnessed(LogEntry entry, byte[] result);

    /** The file of a snapshot is opened for reading. */
    void opensSnapshot(String file, boolean exists);

    /** The state is about to be restored from a snapshot. */
    void restoring();

    void restored(SnapshotDescriptor snapshot, long stateIndex);
  }

  // --- clients and operators

  void proposed(Operation operation);

  void answered(Operation operation, Outcome outcome);

  /** Returns the index up to which a read must reflect the log if the read begins now. */
  long mustSee(SimulatedMember node, ReadConsistency consistency);

  void answered(ReadOperation read, Outcome outcome);

  /**
   * A command of a client session is answered.
   *
   * @param doubtful whether the client was told that the outcome is unknown
   */
  void answeredInSession(long operation, Outcome outcome, boolean doubtful);

  void changeAsked(SimulatedMember node, MembersOperation change);

  void changeEnded(MembersOperation change, MembershipOutcome outcome);

  void transferEnded(SimulatedMember asked, TransferOutcome outcome);

  // --- faults that a test causes on purpose

  /** Allows the member's current process to fail. */
  void expectFailure(SimulatedMember node);

  /** Allows the member's current process to raise an alarm. */
  void expectAlarm(SimulatedMember node);

  boolean mayFail(SimulatedMember node);

  // --- facts about the run

  boolean hasFailed(SimulatedMember node);

  List<String> alarms(SimulatedMember node);

  long appliedIndex(SimulatedMember node);

  /** Returns the newest committed configuration. */
  Configuration committedMembers();

  // --- violations for the caller to throw, whose reports say how to replay the run

  InvariantViolation violation(String invariant, String what);

  /** Creates a violation for an exception that the application's state machine has thrown. */
  InvariantViolation violation(SimulatedMember node, StateMachineFailure failure);

  /**
   * @param node the member on which the violation was detected, if any
   * @param headline the first line of the report, which may say more than the invariant's name
   */
  InvariantViolation violation(
      @Nullable SimulatedMember node,
      String invariant,
      String headline,
      String what,
      @Nullable Throwable cause);
}
