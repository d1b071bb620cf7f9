package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Receives the progress of a group's formation. It is called in the formation actor, and must not
 * block.
 */
@InternalApi
public interface FormationListener {

  /** Returns {@link StartFacts.Fact#MAY_HAVE_LOST}, which can end while the member waits. */
  boolean mayHaveLost();

  /**
   * Returns whether the data directory may stand in for a volume that was not mounted. That too can
   * end while the member waits.
   */
  boolean mayBeTemporary();

  /** Called when the decision of {@link StartRule} changes, before the decision is carried out. */
  void starts(Start start);

  /** Called when the reasons why the group cannot be formed yet have changed. */
  void waitingFor(List<String> obstacles);

  /**
   * Called while the node looks for an existing group, whenever the reasons why it cannot join yet
   * have changed.
   */
  void lookingForGroup(List<String> obstacles);

  /**
   * Called for each join request of another node. The node repeats its request until it has joined.
   *
   * @param learns true if the node wants to remain a learner
   * @param returns true if the node was a voter before it lost its data directory
   */
  void asksToJoin(Member newcomer, boolean learns, boolean returns);

  /**
   * Called once, when the group is known to exist and the member can start.
   *
   * @param mayFound true if the member has not initialized its log yet, so that an empty log is
   *     normal. If false, an empty log means data loss
   */
  void formed(Proposal proposal, boolean mayFound);

  /**
   * Called if this node cannot take part in the group. No further calls follow.
   *
   * @param reason a message that tells the operator what is wrong and what to do
   */
  void refused(String reason);

  /**
   * Called if this node was a member and has lost its data.
   *
   * @param member the identity that has lost its data. The node may already have rejoined with a
   *     new identity
   */
  void lost(Identity member, String reason);

  /** Called instead of {@link #lost} if the data cannot be read, and so may still be intact. */
  void unreadable(Identity member, String reason);

  /**
   * Called at most once, if the group was recovered without this member. The member must then stop.
   */
  void replaced(String reason);

  /**
   * Called if this node's settings list no other member, but another group with the same name has
   * this node as a member. The call is repeated for each report from that group.
   *
   * @param members the other group's configuration, according to the sender
   * @param formedByThisProcess true if this node's own group did not exist when the process started
   */
  void memberOfOther(
      NodeId teller, GroupIdentity other, Configuration members, boolean formedByThisProcess);

  /** Called at most once, if the member starts while it is still asking to join the group. */
  void isJoining();

  /**
   * Called when the member has become the voter or learner that it is meant to be, and again after
   * later membership changes.
   */
  void isMember();

  /** Called when the leader explains why this joining node is not a voter yet. */
  void joinAnswered(String answer, boolean isFinal);

  /** Called if the formation's events cannot be read or written. No further calls follow. */
  void failed(String reason);

  /**
   * Called if the formation actor stops unexpectedly, as it does when it cannot store an event.
   * After {@link #formed}, this is the only report of such a failure.
   */
  void ended();
}
