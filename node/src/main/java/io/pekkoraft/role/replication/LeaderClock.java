package io.pekkoraft.role.replication;

import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.role.context.NodeContext;

/**
 * The timestamps in a leader's messages, and the leadership transfer that they name. Followers
 * order the messages by the timestamp, and echo it so that the leader knows which message is
 * answered.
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

  /** For a message that leaves now. */
  public long stamp() {
    newestNanos = later(newestNanos, node.monotonicNanos());
    if (transferId != PeerMessage.NO_TRANSFER) {
      namedNanos = newestNanos;
    }
    return newestNanos;
  }

  /**
   * The same, later than another message of its kind, even if the clock is coarse or stands still:
   * an answer has to tell which of the two it answers.
   */
  long stampAfter(long otherNanos) {
    newestNanos = later(newestNanos, otherNanos + 1);
    return stamp();
  }

  /** What the newest message shows. */
  long newestNanos() {
    return newestNanos;
  }

  // --- leadership transfer

  /**
   * All messages name this transfer from now on, or none.
   *
   * @return what they show at least; those before, which name another, show less
   */
  public long nameTransfer(long id) {
    transferId = id;
    newestNanos = later(newestNanos + 1, node.monotonicNanos());
    return newestNanos;
  }

  /** The transfer that messages name, or {@link PeerMessage#NO_TRANSFER}. */
  public long transferId() {
    return transferId;
  }

  /**
   * When the newest message was sent that named a transfer; before the election if there was none.
   * A voter that has acknowledged nothing newer may still take part in that transfer.
   */
  public long namedNanos() {
    return namedNanos;
  }
}
