package io.pekkoraft.role.replication;

import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.role.context.NodeContext;

/**
 * Supplies the timestamp and the leadership transfer id for a leader's messages. Followers use the
 * timestamp to tell which message is newer. They also echo it, so that the leader knows which
 * message a reply answers.
 */
public final class LeaderClock {
  private final NodeContext node;
  private long transferId = PeerMessage.NO_TRANSFER;
  private long newestNanos;
  private long namedNanos;

  public LeaderClock(NodeContext node) {
    this.node = node;
    this.newestNanos = node.monotonicNanos();
    this.namedNanos = newestNanos - 1;
  }

  static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }

  /** Returns the timestamp for a message that is sent now. */
  public long stamp() {
    newestNanos = later(newestNanos, node.monotonicNanos());
    if (transferId != PeerMessage.NO_TRANSFER) {
      namedNanos = newestNanos;
    }
    return newestNanos;
  }

  /**
   * Returns a timestamp that is later than the given one, even if the clock has not advanced, so
   * that replies to the two messages can be told apart.
   */
  long stampAfter(long otherNanos) {
    newestNanos = later(newestNanos, otherNanos + 1);
    return stamp();
  }

  /** Returns the latest timestamp. */
  long newestNanos() {
    return newestNanos;
  }

  // --- leadership transfer

  /**
   * Sets the transfer id of all further messages.
   *
   * @return the minimum timestamp of those messages; all earlier messages have a smaller one
   */
  public long nameTransfer(long id) {
    transferId = id;
    newestNanos = later(newestNanos + 1, node.monotonicNanos());
    return newestNanos;
  }

  /** Returns the current transfer id, or {@link PeerMessage#NO_TRANSFER}. */
  public long transferId() {
    return transferId;
  }

  /**
   * Returns the timestamp of the last message with a transfer id, or a time before the election if
   * there was none. Until a voter has acknowledged a later message, it may still take part in that
   * transfer.
   */
  public long namedNanos() {
    return namedNanos;
  }
}
