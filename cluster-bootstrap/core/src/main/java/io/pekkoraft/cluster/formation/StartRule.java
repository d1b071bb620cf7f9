package io.pekkoraft.cluster.formation;

import static io.pekkoraft.cluster.formation.StartFacts.Fact.BESIDE_BACKUPS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.FOREIGN_PROMISE;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAD_MEMBER;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_ASKED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_RUN;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_PERMITTED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_REPLACEMENT;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.JOINS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LEARNS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LISTS_ONLY_ITSELF;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.WAS_TOLD;

import org.apache.pekko.annotation.InternalApi;

/**
 * Decides how a member starts, as a pure function of its {@link StartFacts}.
 *
 * <p><b>The promise.</b> If all members are set to join, each permission to form gives at most one
 * group, and nothing else gives any. So no loss of disks begins a second history.
 *
 * <p><b>Why it holds.</b> A group exists only when each of its founders has stored a promise to
 * form it, and a data directory promises once ({@link BootstrapDecider}). A member promises only
 * while this rule says {@link Start#FORM}. If it is set to join, that takes a {@link Permission},
 * which names the member's data directory and is kept only in memory. An emptied directory is
 * another one, so neither a restart nor a late message permits it.
 *
 * <p><b>Without that setting</b> an empty disk cannot tell a first start from a loss, so the rule
 * looks for evidence of an earlier group: in the data directory, among the backups, and by asking
 * the processes in reach. One founder that finds any is enough, because it never promises. If none
 * does, a second group can form. A founder that lists only itself does not even ask first. Its
 * group's other members tell it unasked, and it then gives the second group up.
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
    // Only another group can have made a sole founder replace its member.
    boolean groupExists =
        member.has(WAS_TOLD)
            || member.has(HAD_MEMBER)
            || (isSoleFounder && member.has(IS_REPLACEMENT));
    if (groupExists || (member.has(JOINS) && member.has(LEARNS))) {
      return member.has(IS_REPLACEMENT) ? Start.RETURN : Start.JOIN;
    }
    boolean needsPermission = member.has(JOINS) || member.has(BESIDE_BACKUPS);
    if (needsPermission && !member.has(IS_PERMITTED)) {
      return Start.WAIT_FOR_PERMISSION;
    }
    return isSoleFounder || member.has(HAS_ASKED) ? Start.FORM : Start.WAIT_FOR_ANSWERS;
  }

  /** Whether the settings let the member form a group alone, and by itself. */
  public static boolean isSoleFounder(StartFacts member) {
    return member.has(LISTS_ONLY_ITSELF) && !member.has(JOINS);
  }

  /**
   * Whether the member may join a group that has no place for it. One that has lost its data
   * returns only to a place that it still has, so a removed member stays out.
   */
  static boolean mayBeNewcomer(StartFacts member) {
    return member.has(JOINS) && !(member.has(IS_REPLACEMENT) && member.has(HAD_MEMBER));
  }
}
