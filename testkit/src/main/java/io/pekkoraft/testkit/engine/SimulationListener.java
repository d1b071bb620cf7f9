package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.testkit.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Observes the events of a {@link Simulator}, on the simulation thread. A listener must not change
 * the run.
 */
public interface SimulationListener {

  /**
   * A copy of a message is in flight.
   *
   * @param flight the id of this copy, which is later passed to {@link #arrived} or {@link #missed}
   */
  default void underWay(long flight, Envelope envelope, long arrivesNanos) {}

  /** The network loses a message. */
  default void lost(Envelope envelope) {}

  /** The test holds a message back. */
  default void held(Envelope envelope) {}

  /** A copy of a message arrives at a machine whose process is down. */
  default void missed(long flight) {}

  /**
   * A message that arrived while its receiver was paused is rescheduled. Its id changes from {@code
   * flight} to {@code now}.
   */
  default void waited(long flight, long now) {}

  /** A copy of a message is delivered to a member. */
  default void arrived(long flight, SimulatedMember node, Envelope envelope) {}

  /** A member is about to handle a local event, such as a timer or a completed write. */
  default void handles(SimulatedMember node, NodeCommand command) {}

  /**
   * An entry is committed. This is called once for each entry, when the first member commits it.
   * Calls come in log order.
   */
  default void committed(LogEntry entry) {}

  default void roleChanged(
      SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {}

  default void leaderKnown(SimulatedMember node, NodeId leader, long term) {}

  /** See {@link io.pekkoraft.role.context.NodeObserver#leading}. */
  default void leading(SimulatedMember node, @Nullable Leadership leadership) {}

  default void voteDecided(
      SimulatedMember node, NodeId candidate, boolean preVote, VoteVerdict verdict) {}

  /** The member rejects the message that has just arrived. */
  default void refused(SimulatedMember node, IdentityRule.Verdict verdict) {}

  /** A machine was added. Its process may later become a member of the group. */
  default void joined(SimulatedMember node) {}

  /** A process starts, ends, is paused or resumes. */
  default void processChanged(SimulatedMember node) {}

  /** Data has become durable, or a disk fault begins or ends. */
  default void diskChanged(SimulatedMember node) {}

  /** Links are cut or healed. */
  default void linksChanged() {}

  default void proposed(Operation operation) {}

  default void answered(Operation operation, Outcome outcome) {}

  default void transferEnded(SimulatedMember from, TransferOutcome outcome) {}

  default void alarm(SimulatedMember node, String what) {}

  /** A note about one member, such as a crash or a start, is added to the trace. */
  default void noted(SimulatedMember node, String text) {}

  /** A note about the whole simulation, such as a network cut, is added to the trace. */
  default void notedWorld(String text) {}

  /** An event has been handled, and all invariants have been checked. */
  default void settled(SimulatedMember node) {}

  /**
   * An invariant does not hold: the run ends here.
   *
   * @param node the member on which the violation was detected, if any
   */
  default void violated(@Nullable SimulatedMember node, String invariant, String what) {}
}
