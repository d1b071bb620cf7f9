package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The leader's verdict on a follower whose state machine has produced a different result from the
 * leader's. It says whether a majority of the voters contradicts that follower. The type implements
 * {@code AboutSleep} only because the released sealed interface {@link PeerMessage} cannot get new
 * direct subtypes.
 *
 * @param index the entry at which the follower has reported the difference
 * @param majority the voters that agree with each other. An empty list means that no majority
 *     agrees with the leader, so the follower no longer counts as outvoted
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
