package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node that lists only itself does when it hears of another group of its name that has it as
 * a member. Such a node cannot tell a lost disk from a first start, so one of the two groups was
 * formed by mistake. Safe to use from any thread.
 */
final class SecondGroup {
  private static final Logger LOG = LoggerFactory.getLogger(SecondGroup.class);

  /** The warning ends when the other group has been silent for so many rounds of asking. */
  private static final int SILENT_ROUNDS = 10;

  private final LongSupplier clock;
  private final long warnsForNanos;
  private String warning = "";
  private long heardNanos;

  SecondGroup(LongSupplier monotonicNanos, Duration askAgainAfter) {
    this.clock = monotonicNanos;
    this.warnsForNanos = askAgainAfter.toNanos() * SILENT_ROUNDS;
  }

  /**
   * Whether this node's own group is the mistake. It is if this process has formed it, since the
   * other one was there before, or if nobody has joined it. One that an operator has recovered or
   * restored never is.
   *
   * @param own of the member that runs here, which has read its log
   */
  static boolean isOwn(RaftStatus own, boolean formedByThisProcess) {
    boolean isAlone = own.configuration().members().size() == 1;
    return formedByThisProcess || (isAlone && own.term() < GroupAnew.TERMS);
  }

  static String whyItEnds(RaftStatus own, NodeId teller, GroupIdentity other) {
    return ("NEEDS_READMISSION: '%s' is a member of the older group %s, says '%s', and has lost its"
            + " data directory. Because pekko-raft.node.members lists only this node, it formed a"
            + " second group, %s. That one ends now, and what was written to it is not carried"
            + " over.")
        .formatted(own.node(), other, teller, own.group());
  }

  /** The other group is the mistake, or a person has to decide which one is. */
  synchronized void heard(NodeId teller, GroupIdentity other) {
    boolean isNews = warning().isEmpty();
    heardNanos = clock.getAsLong();
    warning =
        ("'%s' is a member of another group of this name, %s, which has this node as a member too."
                + " Stop the members of the group that is not wanted, and let them join with empty"
                + " data directories")
            .formatted(teller, other);
    if (isNews) {
      LOG.error("{}", warning);
    }
  }

  /** For the status; empty if no other group is heard. */
  synchronized String warning() {
    return clock.getAsLong() - heardNanos < warnsForNanos ? warning : "";
  }
}
