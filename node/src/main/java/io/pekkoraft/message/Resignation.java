package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Ends a leadership without a transfer. A leader sends this message to announce that it has
 * resigned, and a follower sends it to ask the leader to resign. Both uses have the same wire
 * format.
 *
 * @param term the term of that leadership
 */
@InternalApi
public record Resignation(long term) implements PeerMessage {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onResignation(this);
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
