package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Hears how the forming of the group goes. Called in the formation's actor: implementations must
 * not block.
 */
@InternalApi
public interface FormationListener {

  /** How the member starts; called when that changes, and before what follows from it. */
  void starts(Start start);

  /** What is still missing; called when it changes. */
  void waitingFor(List<String> obstacles);

  /** The node is to join a group that exists, and has not found it; called when it changes. */
  void lookingForGroup(List<String> obstacles);

  /**
   * A process wants to become a member of the group that was formed; called until it votes.
   *
   * @param learns true if it is not to vote
   * @param returns true if it voted before it lost its data directory
   */
  void asksToJoin(Member newcomer, boolean learns, boolean returns);

  /**
   * The group exists, now or since long ago; called once.
   *
   * @param mayFound true if the node's log may still be empty
   */
  void formed(Proposal proposal, boolean mayFound);

  /**
   * This node cannot take part; called at most once, and nothing comes after it.
   *
   * @param reason for people: what is wrong and what to do
   */
  void refused(String reason);

  /**
   * This node was a member, and lost what it had stored.
   *
   * @param member the identity that it had; the node may have come back as a new member already
   */
  void lost(Identity member, String reason);

  /** The group was recovered without this node, which must stop for good; called at most once. */
  void replaced(String reason);

  /**
   * This node lists only itself, and is a member of another group of its name too; called for as
   * long as that one is heard.
   *
   * @param members of the other group, by the teller's log
   * @param formedByThisProcess true if this node's own group did not exist when the process started
   */
  void memberOfOther(
      NodeId teller, GroupIdentity other, Configuration members, boolean formedByThisProcess);

  /** This node starts its member, and has yet to be admitted for good; called at most once. */
  void isJoining();

  /** This node is the member that it is to be; called whenever the members change, too. */
  void isMember();

  /** The leader says why this node, which wants to join, does not vote yet. */
  void joinAnswered(String answer, boolean isFinal);

  /** The formation's own journal could not be read or written; nothing comes after it. */
  void failed(String reason);

  /**
   * The formation's actor has ended without being asked to, as it does when it cannot store an
   * event. After {@link #formed} this is the only report of that.
   */
  void ended();
}
