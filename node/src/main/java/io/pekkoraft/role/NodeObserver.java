package io.pekkoraft.role;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * Hears what a node decides, for logs, metrics and tests. Called in the node's actor; must not
 * block or throw.
 */
@ApiMayChange
public interface NodeObserver {

  default void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {}

  /** Told again where the same leader is heard after this node had looked for another one. */
  default void leaderKnown(NodeId leader, long term) {}

  /** {@link NodePorts#leading}. */
  default void leading(@Nullable Leadership leadership) {}

  /** Who the members are from now on, committed or not. */
  default void membersChanged(Configuration members) {}

  /** Other members are committed. Of changes that are committed together, the last is told. */
  default void membersCommitted(Configuration members) {}

  /** This node was a member, and is none any more; called once in a run. */
  default void removed() {}

  default void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {}

  /** Another member did not give this one its vote, or would not. */
  default void voteRefused(NodeId voter, boolean preVote, VoteVerdict verdict) {}

  /** A message that was not let in. */
  default void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {}

  /** A snapshot was written, or has gone to or come from another member, and how long that took. */
  default void snapshotMoved(SnapshotWay way, long bytes, long nanos) {}

  /** This node begins to fetch a snapshot from another member, or goes on after a start. */
  default void fetches(SnapshotDescriptor snapshot, NodeId from) {}

  /** So many bytes of the snapshot that it {@link #fetches} are on its disk from an earlier try. */
  default void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {}

  /** How long a command took that this leader has followed: one at a time. */
  default void commandTimed(CommandTimes times) {}

  /**
   * How long a client of this process has waited for a command that was committed, whichever member
   * leads: one at a time. Called by any thread.
   */
  default void commandAnswered(long nanos) {}

  /**
   * What a client of this process asked for was not done, or may not have been: each time that it
   * asked. Called by any thread.
   */
  default void requestFailed(Outcome outcome) {}

  /** What this leader does with the members by itself, or why it does not. */
  default void autopilot(AutopilotRule.Decision decision) {}

  /**
   * Something that no correct member does, or a snapshot that cannot be written. The node goes on,
   * or has failed and says so by {@link #failed} too.
   */
  default void alarm(String what) {}

  /**
   * What keeps the node from doing its work has changed, as a disk that does not answer.
   *
   * @param trouble in words; empty when it is over
   */
  default void hindered(String trouble) {}

  /**
   * The node applies no more commands, and takes part as before.
   *
   * @param cause what the state machine threw; null if it threw nothing
   */
  default void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {}

  /** From here on commands are applied by this version of the state machine. */
  default void versionInForce(int version) {}

  /**
   * A command has had another result on another member: one of the two state machines is not
   * deterministic. Told on both.
   *
   * @param index the first one, as far as both remember
   */
  default void resultsDiffer(long index, NodeId other) {}

  /** It goes on applying, from the state of this entry. */
  default void appliesAgain(long index) {}

  /** The node takes no part any more. */
  default void failed(String reason, Throwable cause) {}
}
