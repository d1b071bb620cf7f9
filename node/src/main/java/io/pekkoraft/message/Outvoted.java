package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower with a different result whether a majority contradicts it. The type implements
 * {@code AboutSleep} only because the released sealed interface {@link PeerMessage} cannot get new
 * direct subtypes.
 *
 * @param index the entry at which the follower has reported the difference
 * @param majority the voters that agree with each other. An empty list says that no majority agrees
 *     with the leader, which lifts an earlier verdict
 */
@InternalApi
public record Outvoted(long term, long index, List<NodeId> majority)
    implements PeerMessage.AboutSleep {
  public Outvoted {
    majority = List.copyOf(majority);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onOutvoted(this);
  }

  /** Returns true, because the verdict is valid only for the boot id that it is addressed to. */
  @Override
  public boolean answers() {
    return true;
  }
}
