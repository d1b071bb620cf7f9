package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that its idle leader stops sending heartbeats, and that the follower should stop
 * waiting for them. It has no reply, and it proves no lease.
 *
 * @param sentNanos the send time on the leader's clock
 * @param absent the members whose processes are away, so that the group sleeps without them
 */
@InternalApi
public record Sleep(long term, long sentNanos, List<NodeId> absent)
    implements PeerMessage.AboutSleep {
  public Sleep {
    absent = List.copyOf(absent);
  }
}
