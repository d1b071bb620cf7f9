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
 * Hears what happens in a {@link Simulator}, while it happens, in the run's own thread. It only
 * looks: a run with a listener is the same as one without.
 */
public interface SimulationListener {

  /**
   * A copy of a message is under way.
   *
   * @param flight of this copy; given again to {@link #arrived} unless the receiver is down then
   */
  default void underWay(long flight, Envelope envelope, long arrivesNanos) {}

  /** The network loses a message. */
  default void lost(Envelope envelope) {}

  /** The test keeps a message back; it is under way when it is released. */
  default void held(Envelope envelope) {}

  /** A copy of a message comes to a machine where no process runs. */
  default void missed(long flight) {}

  /** A copy that came to a paused process is handled now that it goes on, under another number. */
  default void waited(long flight, long now) {}

  /** A member is handed a copy of a message. */
  default void arrived(long flight, SimulatedMember node, Envelope envelope) {}

  /**
   * A member is about to handle what is no message of another one: a timer, an answer of a disk.
   */
  default void handles(SimulatedMember node, NodeCommand command) {}

  /** An entry is committed for the first time, by any member; in the order of the log. */
  default void committed(LogEntry entry) {}

  default void roleChanged(
      SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {}

  default void leaderKnown(SimulatedMember node, NodeId leader, long term) {}

  /** As {@link io.pekkoraft.role.NodeObserver#leading}. */
  default void leading(SimulatedMember node, @Nullable Leadership leadership) {}

  default void voteDecided(
      SimulatedMember node, NodeId candidate, boolean preVote, VoteVerdict verdict) {}

  /** The message that has just arrived is not let in. */
  default void refused(SimulatedMember node, IdentityRule.Verdict verdict) {}

  /** There is another machine, whose process may become a member. */
  default void joined(SimulatedMember node) {}

  /** A process starts, ends, is paused or goes on. */
  default void processChanged(SimulatedMember node) {}

  /** Something has become durable, or a disk gets slow, stands still or is well again. */
  default void diskChanged(SimulatedMember node) {}

  /** Links are cut or healed. */
  default void linksChanged() {}

  default void proposed(Operation operation) {}

  default void answered(Operation operation, Outcome outcome) {}

  default void transferEnded(SimulatedMember from, TransferOutcome outcome) {}

  default void alarm(SimulatedMember node, String what) {}

  /** Something else worth telling about one member: a crash, a start. */
  default void noted(SimulatedMember node, String text) {}

  /** Something worth telling about the world: a fault, a heal. */
  default void notedWorld(String text) {}

  /** An event is over, and so is the look at all invariants. */
  default void settled(SimulatedMember node) {}

  /**
   * An invariant does not hold: the run ends here.
   *
   * @param node where it was noticed, if on one member
   */
  default void violated(@Nullable SimulatedMember node, String invariant, String what) {}
}
