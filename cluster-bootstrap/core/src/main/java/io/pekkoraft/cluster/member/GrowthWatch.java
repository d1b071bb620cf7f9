package io.pekkoraft.cluster.member;

import io.pekkoraft.cluster.config.ConfigurationReader;
import io.pekkoraft.cluster.directory.GrowthMark;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.event.Level;

/**
 * Notices that the group of a node whose settings list no other member has gained other voters. By
 * its settings, such a node would take itself for the whole group. This class therefore keeps the
 * {@link GrowthMark}, so that the node rejoins if its log is damaged. It also warns the operator,
 * because the mark is lost with the disk, and a node that needs no {@code raft init} would then
 * form a second group. In the same way, it removes the mark by which a restored or recovered member
 * knows that it has the only copy. One instance serves one run of the member.
 */
final class GrowthWatch {
  private static final String COULD_FORM_AGAIN =
      "the group has other voters, but pekko-raft.node.members lists only this node. On an empty"
          + " disk it would form a second group. Set pekko-raft.node.join = true, and list the"
          + " other members";

  private final ProcessContext here;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  GrowthWatch(ProcessContext here, MemberLifecycle lifecycle, LocalMembership membership) {
    this.here = here;
    this.lifecycle = lifecycle;
    this.membership = membership;
  }

  /** Called after {@link LocalMembership} has learned of the new members. */
  void membersChanged() {
    if (!membership.listsOnlyItself() && !membership.directory().isOnlyCopy()) {
      return;
    }
    if (couldFormSecondGroup() && !hasWarned.getAndSet(true)) {
      lifecycle.log(Level.WARN, membership.identity().group() + ": " + COULD_FORM_AGAIN);
    }
    here.mayBlock().execute(() -> lifecycle.unlessStopped(membership::updateGrowthMark));
  }

  private boolean couldFormSecondGroup() {
    boolean formsOnEmptyDisk =
        membership.isAsConfigured()
            && membership.isSoleFounder()
            && !ConfigurationReader.needsInit(here.system());
    boolean hasOtherVoters = !membership.isAlone();
    return formsOnEmptyDisk && hasOtherVoters;
  }
}
