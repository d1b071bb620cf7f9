package io.pekkoraft.rules;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.VoteReply;
import org.apache.pekko.annotation.InternalApi;

/**
 * Decides whether a member's disk lacks data that the member has acknowledged earlier, as happens
 * with an old copy of the data directory. The disk and the acknowledgement are each described by a
 * term and an index, and the terms are compared first. If the disk has a later term, a shorter log
 * does not count as a loss, because a later leader may have truncated the acknowledged entries.
 */
@InternalApi
public final class LossRule {
  private static final int BOOT_ID_BITS = 20;

  private LossRule() {}

  /**
   * Returns the term and the last index that the sender must have had on disk to send this message,
   * or {@link LogPosition#ZERO} if the message proves nothing about the disk.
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
    if (message instanceof FlushNotice notice) {
      return new LogPosition(term, notice.index());
    }
    boolean votedOrLeads =
        (message instanceof VoteReply reply && reply.verdict().granted())
            || message instanceof AppendEntries
            || message instanceof InstallSnapshot;
    return votedOrLeads ? new LogPosition(term, 0) : LogPosition.ZERO;
  }

  /**
   * Returns the member's next start number. The high bits count how often the member has started or
   * renewed its number. The low bits come from the boot id, so that two copies of one disk get
   * different numbers.
   */
  public static long nextStart(long before, long bootId) {
    return (((before >>> BOOT_ID_BITS) + 1) << BOOT_ID_BITS)
        | (bootId & ((1L << BOOT_ID_BITS) - 1));
  }

  /** Returns whether the run with this boot id has chosen the start number. */
  public static boolean isOfRun(long start, long bootId) {
    return ((start ^ bootId) & ((1L << BOOT_ID_BITS) - 1)) == 0;
  }

  /**
   * Returns whether {@code start} is later than {@code other}. Only the high bits are compared, so
   * if two copies of one disk have started equally often, neither start is later.
   */
  public static boolean isLater(long start, long other) {
    return (start >>> BOOT_ID_BITS) > (other >>> BOOT_ID_BITS);
  }

  /**
   * @param disk the term and the last index that were found on disk at startup
   * @param promised the position that the member has acknowledged before it restarted
   */
  public static boolean isOlder(LogPosition disk, LogPosition promised) {
    return promised.compareTo(disk) > 0;
  }
}
