package io.pekkoraft.cluster.formation;

import static io.pekkoraft.cluster.formation.StartFacts.Fact.BESIDE_BACKUPS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.FOREIGN_PROMISE;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAD_MEMBER;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_ASKED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_RUN;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_PERMITTED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_REPLACEMENT;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_VOUCHED_FOR;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.JOINS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LEARNS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LISTS_ONLY_ITSELF;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.MAY_HAVE_LOST;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.WAS_TOLD;

import org.apache.pekko.annotation.InternalApi;

/**
 * Decides how a member starts, as a pure function of its {@link StartFacts}.
 *
 * <p><b>Guarantee.</b> If all members are configured with {@code join}, a group forms only with a
 * {@link Permission}, and each permission forms at most one group. So lost disks never lead to a
 * second group with the same name.
 *
 * <p><b>Proof.</b> A group exists only when each founder has stored a promise to form it, and a
 * data directory holds at most one promise ({@link BootstrapDecider}). A member promises only while
 * this rule returns {@link Start#FORM}. With {@code join}, that requires a permission, which names
 * the incarnation of the data directory and is kept only in memory. A wiped directory has a new
 * incarnation, so neither a restart nor a delayed message can let it use an old permission.
 *
 * <p><b>Without {@code join}</b>, a founder whose data directory is new or restored needs a
 * permission too, unless another founder is forming the group. So the first founder to begin has
 * either a permission, or a directory that would hold the group if it had existed. Empty disks
 * alone form nothing. This assumes that no message outlasts a whole formation and the loss of all
 * founders' disks.
 *
 * <p>A new directory that no group has admitted may stand in for a volume that was not mounted. It
 * follows only when a majority of the founders are forming the group. So the first majority to
 * begin has no such directory, and the group keeps that majority when the volumes return.
 *
 * <p><b>On loopback and with {@code auto-init}</b>, an empty directory is taken for a first start.
 * The rule then only looks for evidence of an earlier group: in the data directory, among the
 * backups, and by asking the reachable processes. A founder that finds evidence never promises, so
 * the group cannot be formed again. If no founder finds evidence, a second group can form. A
 * founder that lists only itself forms the group without asking. If an earlier group exists, the
 * founder abandons the new group as soon as the earlier group's members contact it.
 *
 * <p>A founder that lists only itself has no other member that could readmit it after a loss of
 * data. It therefore forms the group even if the shared write-ahead log is damaged, provided that
 * the log and the data directory contain no trace of the group.
 *
 * <p>With {@code join}, a removed member that starts on an empty disk is admitted again, because it
 * looks like a new machine with the same node id.
 */
@InternalApi
public final class StartRule {

  private StartRule() {}

  public static Start decide(StartFacts member) {
    if (member.has(FOREIGN_PROMISE)) {
      return Start.REFUSE_FOREIGN_JOURNAL;
    }
    return switch (member.step()) {
      case NEW -> member.has(HAS_RUN) ? Start.REFUSE_LOST_JOURNAL : withoutGroup(member);
      case PROMISED -> Start.FORM;
      case FORMED -> Start.BEGIN;
      case JOINS, LEARNS, RETURNS -> member.has(HAS_RUN) ? Start.RESUME : Start.BEGIN;
      case STARTED, JOINED -> Start.RESUME;
    };
  }

  private static Start withoutGroup(StartFacts member) {
    boolean isSoleFounder = isSoleFounder(member);
    // A node that lists only itself as founder replaces its member only after it has learned of an
    // existing group. So on such a node, IS_REPLACEMENT proves that the group exists.
    boolean groupExists =
        member.has(WAS_TOLD)
            || member.has(HAD_MEMBER)
            || (isSoleFounder && member.has(IS_REPLACEMENT));
    if (groupExists || (member.has(JOINS) && member.has(LEARNS))) {
      return member.has(IS_REPLACEMENT) ? Start.RETURN : Start.JOIN;
    }
    boolean mayBeLost = member.has(MAY_HAVE_LOST) && !member.has(IS_VOUCHED_FOR);
    boolean needsPermission = member.has(JOINS) || member.has(BESIDE_BACKUPS) || mayBeLost;
    if (needsPermission && !member.has(IS_PERMITTED)) {
      return Start.WAIT_FOR_PERMISSION;
    }
    return isSoleFounder || member.has(HAS_ASKED) ? Start.FORM : Start.WAIT_FOR_ANSWERS;
  }

  /** Whether the settings let the member form a one-member group automatically. */
  public static boolean isSoleFounder(StartFacts member) {
    return member.has(LISTS_ONLY_ITSELF) && !member.has(JOINS);
  }

  /**
   * Whether the member may join a group whose configuration lacks its id. A member that has lost
   * its data rejoins only if the group still lists it, so that a removed member stays out.
   */
  static boolean mayBeNewcomer(StartFacts member) {
    return member.has(JOINS) && !(member.has(IS_REPLACEMENT) && member.has(HAD_MEMBER));
  }
}
