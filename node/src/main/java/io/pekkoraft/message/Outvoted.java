package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The verdict of a leader of 0.6.0 that a follower is contradicted. This release does not name the
 * feature for it, and ignores it. The type has the name under which 0.6.0 shows it in flight
 * records.
 */
@InternalApi
public record Outvoted(long term, long index, List<NodeId> majority) implements PeerMessage {
  public Outvoted {
    majority = List.copyOf(majority);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onOutvoted(this);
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
