package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that the leader's log is on disk up to an index, and that the leader and this
 * follower together form a majority. The follower can then treat those entries as committed once
 * they are on its own disk too.
 *
 * @param term the leader's term
 * @param index the last entry on the leader's disk
 */
@InternalApi
public record FlushNotice(long term, long index) implements PeerMessage {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onFlushNotice(this);
  }

  /**
   * Returns true, so that the message is treated like an answer: the receiver accepts it only if it
   * is addressed to the receiver's current boot id.
   */
  @Override
  public boolean answers() {
    return true;
  }
}
