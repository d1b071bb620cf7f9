package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that its idle leader stops sending heartbeats, and that the follower should stop
 * waiting for them. The message has no reply, and does not extend the leader's lease.
 *
 * @param sentNanos the send time on the leader's clock
 * @param absent the members that are unreachable when the group goes to sleep
 */
@InternalApi
public record Sleep(long term, long sentNanos, List<NodeId> absent)
    implements PeerMessage.AboutSleep {
  public Sleep {
    absent = List.copyOf(absent);
  }
}
