package io.pekkoraft.role.context;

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
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.IdentityRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the decisions of a member, for logs, metrics and tests. Register it with {@code
 * io.pekkoraft.node.NodeObservers}. Each method is called in the member's actor, unless its
 * description says otherwise. No method may block or throw.
 */
public interface NodeObserver {

  /** Called when the member changes its role. */
  default void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {}

  /**
   * Called when the member learns of a leader. It is called again if the member starts a pre-vote
   * and then hears from the same leader.
   */
  default void leaderKnown(NodeId leader, long term) {}

  /** Called when this member's leadership begins, and with null when it ends. */
  default void leading(@Nullable Leadership leadership) {}

  /** Called when the member begins to use another configuration, whether it is committed or not. */
  default void membersChanged(Configuration members) {}

  /**
   * Called when another configuration is committed. If several are committed together, only the
   * last is reported.
   */
  default void membersCommitted(Configuration members) {}

  /**
   * Called when this member has been removed from the group, at most once between two restarts of
   * the member.
   */
  default void removed() {}

  /** Called when this member has granted or refused a vote or pre-vote. */
  default void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {}

  /** Called when another member has refused this member a vote or pre-vote. */
  default void voteRefused(NodeId voter, boolean preVote, VoteVerdict verdict) {}

  /** Called when an incoming message was dropped because its header failed the identity check. */
  default void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {}

  /**
   * Called when a snapshot was written, sent or received. It reports the size of the snapshot and
   * the duration of that operation.
   */
  default void snapshotMoved(SnapshotWay way, long bytes, long nanos) {}

  /**
   * Called when this member begins to fetch a snapshot from another member, or resumes the fetch
   * after a restart.
   */
  default void fetches(SnapshotDescriptor snapshot, NodeId from) {}

  /**
   * Called when this member {@link #fetches} a snapshot and already has {@code storedBytes} of it
   * on disk from an earlier attempt.
   */
  default void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {}

  /**
   * Reports how long each stage of a command took on this leader. Only a sample of the commands is
   * timed, one command at a time.
   */
  default void commandTimed(CommandTimes times) {}

  /**
   * Reports how long a client in this process waited for the reply to a command that was committed.
   * It is called whether or not this member is the leader. Only a sample of the commands is timed,
   * one command at a time. Any thread may call this method.
   */
  default void commandAnswered(long nanos) {}

  /**
   * Called whenever a client in this process sends a request, and that attempt fails or ends with
   * an unknown outcome. Any thread may call this method.
   */
  default void requestFailed(Outcome outcome) {}

  /** Reports a membership change that this leader makes automatically, or why it makes none. */
  default void autopilot(AutopilotRule.Decision decision) {}

  /**
   * Reports a protocol violation by a member, or a failure to write a snapshot. The member
   * continues, unless it also calls {@link #failed}.
   */
  default void alarm(String what) {}

  /**
   * Called when a problem that hinders the member appears, changes or ends. An example is a disk
   * that does not answer.
   *
   * @param trouble a description of the problem, or an empty string when the problem has ended
   */
  default void hindered(String trouble) {}

  /** Follows each call of {@link #hindered}, and says whether the trouble is a disk that hangs. */
  default void diskHangs(boolean hangs) {}

  /**
   * Called as soon as this member misses a leader or another member, which also happens in every
   * election and restart.
   *
   * @param member the member that does not answer, or null if no leader is known
   */
  default void missing(@Nullable NodeId member) {}

  /**
   * Called once after each call of {@link #missing}, when that absence is over or this member can
   * no longer observe it.
   *
   * @param how a few words for the log, such as "answers again"
   */
  default void missingEnded(@Nullable NodeId member, String how) {}

  /** Called when the member of an idle group falls asleep, and when it wakes. */
  default void sleeps(boolean asleep) {}

  /**
   * Called right after the member has fallen asleep.
   *
   * @param absent the members to which the leader or this member has no connection; usually none.
   *     If one of them stops or returns, this member might stay asleep
   */
  default void fellAsleep(List<NodeId> absent) {}

  /**
   * Called when the member stops applying commands. It still votes and replicates.
   *
   * @param cause what the state machine threw, or null if it threw nothing
   */
  default void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {}

  /** Called when the given version of the state machine becomes active. */
  default void versionInForce(int version) {}

  /**
   * Called when a command had a different result on another member, which means that the two run
   * different code, or that it is not deterministic. Both members report it.
   *
   * @param index the index of the first command whose results differ. Only the results that both
   *     members still keep are compared
   */
  default void resultsDiffer(long index, NodeId other) {}

  /**
   * Called when the member resumes applying commands. It continues from the state at the given log
   * index.
   */
  default void appliesAgain(long index) {}

  /** Called when the member has failed and no longer takes part. */
  default void failed(String reason, Throwable cause) {}
}
