package io.pekkoraft.message;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that the entries it needs are compacted at the leader, and which members have a
 * snapshot for it. Unlike a heartbeat, it does not reset the follower's election timer.
 *
 * @param last the position that the snapshot must cover; the leader's log starts after it
 * @param from the members to ask, in order of preference; at most {@link #MAX_SOURCES}
 */
@InternalApi
public record FetchSnapshot(long term, LogPosition last, List<Source> from)
    implements PeerMessage.AboutSnapshots {
  /** The maximum number of members in a group. */
  public static final int MAX_SOURCES = 255;

  /** A member with a snapshot. The incarnation is included as the receiver may not know it yet. */
  public record Source(NodeId member, long incarnation) {}

  public FetchSnapshot {
    from = List.copyOf(from);
  }
}
