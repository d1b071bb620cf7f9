package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import org.jspecify.annotations.Nullable;

/**
 * Detects from other nodes' messages that this node's data belongs to the wrong group or member.
 * There are three cases: the node's group was replaced by a recovered one, a second group of the
 * same name exists, or the group has readmitted the node with another data directory. Runs in the
 * {@link FormationActor}.
 */
final class GroupConflicts {
  private final Settings settings;
  private final FormationListener listener;
  private final FormationPhase phase;
  private final MemberDiscovery discovery;
  private final OutdatedDirectoryCheck directoryCheck;
  private boolean formedByThisProcess;

  GroupConflicts(
      Settings settings,
      FormationListener listener,
      FormationPhase phase,
      MemberDiscovery discovery) {
    this.settings = settings;
    this.listener = listener;
    this.phase = phase;
    this.discovery = discovery;
    this.directoryCheck = new OutdatedDirectoryCheck(settings.identity(), settings.address());
  }

  /** Records that this process is forming the group, so any other group with its name is older. */
  void formsOwnGroup() {
    formedByThisProcess = true;
  }

  /**
   * Whether the sender's group has replaced this node's group, in a recovery or a restore. The
   * first time that this is detected, the listener is told.
   */
  boolean isReplaced(FormationState state, Identity teller, @Nullable Proposal told) {
    Proposal own = state.proposal();
    if (own == null || told == null || !own.isReplacedBy(told)) {
      return false;
    }
    if (!phase.isRefused()) {
      phase.leaveBehind();
      discovery.stopAsking();
      if (told.invites(settings.identity().node())) {
        settings.former().replacedBy(told);
        listener.lost(
            settings.identity(),
            "the group was repaired at '%s': %s.".formatted(teller.node(), succession(own, told)));
        return true;
      }
      listener.replaced(
          "the group '%s' was recovered without this member, from survivors or a backup, according to"
                  .formatted(own.group().group())
              + " '%s': %s. Keep this member's data directory, since it may be the only copy of"
                  .formatted(teller.node(), succession(own, told))
              + " writes that the other group lacks. To go on with the other group, stop this"
              + " process, rename its data directory, and let it join with an empty one"
              + " (pekko-raft.node.join = true, PEKKO_RAFT_JOIN). To go on with this member's"
              + " group, stop the other group and keep its data directories too, and restart this"
              + " process");
    }
    return true;
  }

  private static String succession(Proposal own, Proposal told) {
    return own.group().equals(told.group())
        ? "two nodes restored or recovered it in the same second, and only the other node's group"
            + " goes on"
        : "it is %s, and this member is in the replaced group %s"
            .formatted(told.group(), own.group());
  }

  /**
   * Whether this node's settings list no other member, and the sender's group has this node as a
   * member.
   */
  boolean claimsLoneNode(MembersReply reply) {
    return settings.list().entries().size() == 1
        && reply.teller().sameGroup(settings.identity())
        && reply.members().member(settings.identity().node()) != null;
  }

  /**
   * Whether a reply from an unknown process is about this node's group. Another cluster may use the
   * same names and ids. So the reply counts only if {@link #claimsLoneNode} holds, or if the
   * sender's group has, or was founded with, a member at this process's address.
   */
  boolean claimsThisProcess(MembersReply reply) {
    return claimsLoneNode(reply)
        || (reply.teller().sameGroup(settings.identity())
            && (isHere(reply.members()) || isHere(reply.proposal().configuration())));
  }

  private boolean isHere(Configuration members) {
    Member member = members.member(settings.identity().node());
    return member != null && member.address().equals(settings.address());
  }

  void noteOtherGroup(FormationState state, MembersReply reply) {
    Proposal own = state.proposal();
    Proposal other = reply.proposal();
    if (own != null
        && !state.step().isLater()
        && !phase.isRefused()
        && claimsLoneNode(reply)
        && !other.isReplacedBy(own)) {
      listener.memberOfOther(
          reply.teller().node(), other.group(), reply.members(), formedByThisProcess);
    }
  }

  /** Checks whether the group has readmitted this node with a newer data directory. */
  void checkReadmission(FormationState state, MembersReply reply) {
    Configuration own = discovery.members();
    boolean wasAdmitted = own != null && !state.step().isJoining() && !phase.isRefused();
    if (own != null && wasAdmitted && directoryCheck.isProvenBy(reply, own)) {
      phase.refuse();
      listener.lost(
          settings.identity(),
          "NEEDS_READMISSION: the group has readmitted '%s' with another data directory since this"
                  .formatted(settings.identity().node())
              + " one was last used, as happens when a volume is not mounted for one start.");
    }
  }
}
