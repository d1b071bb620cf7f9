package io.pekkoraft.rules;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.VoteReply;
import org.apache.pekko.annotation.InternalApi;

/**
 * Whether a disk is older than what its member has promised, as with an old copy of the data
 * directory. Disk and promise are each described by a term and an index. Within one term only its
 * leader changes a member's log, and it never removes what the member has acknowledged; the leader
 * of a later term may have done so.
 */
@InternalApi
public final class LossRule {
  private static final int BOOT_ID_BITS = 20;

  private LossRule() {}

  /**
   * What the sender has on disk, at least, when it says this: the term in which it votes,
   * acknowledges or leads, and how long its log is. {@link LogPosition#ZERO} if it says nothing of
   * that.
   */
  public static LogPosition promisedBy(PeerMessage message) {
    long term = message.term();
    if (term >= TermRule.LIMIT) {
      return LogPosition.ZERO;
    }
    if (message instanceof AppendReply reply) {
      return reply.success() ? new LogPosition(term, reply.index()) : LogPosition.ZERO;
    }
    if (message instanceof InstallSnapshotReply reply) {
      return reply.done() ? new LogPosition(term, reply.snapshotIndex()) : LogPosition.ZERO;
    }
    if (message instanceof Heartbeat heartbeat) {
      return new LogPosition(term, heartbeat.durableIndex());
    }
    boolean votedOrLeads =
        (message instanceof VoteReply reply && reply.verdict().granted())
            || message instanceof AppendEntries
            || message instanceof InstallSnapshot;
    return votedOrLeads ? new LogPosition(term, 0) : LogPosition.ZERO;
  }

  /**
   * The number of the start that follows one. On copies of one disk two starts follow the same: the
   * lower bits tell them apart.
   *
   * @param bootId of the start
   */
  public static long nextStart(long before, long bootId) {
    return (((before >>> BOOT_ID_BITS) + 1) << BOOT_ID_BITS)
        | (bootId & ((1L << BOOT_ID_BITS) - 1));
  }

  /** Of two starts that follow the same one, as of two processes of one name, neither is later. */
  public static boolean isLater(long start, long other) {
    return (start >>> BOOT_ID_BITS) > (other >>> BOOT_ID_BITS);
  }

  /**
   * @param disk term and end of the log as a start found them
   * @param promised by an earlier start
   */
  public static boolean isOlder(LogPosition disk, LogPosition promised) {
    return promised.compareTo(disk) > 0;
  }
}
