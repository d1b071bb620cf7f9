package io.pekkoraft.message;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower to fetch a snapshot, because the leader has compacted the entries that the
 * follower needs. Unlike a heartbeat, this message does not reset the follower's election timer.
 *
 * @param last the position that the snapshot must cover; the leader's log starts after it
 * @param from the members to ask, in order of preference; at most {@link #MAX_SOURCES}
 */
@InternalApi
public record FetchSnapshot(long term, LogPosition last, List<Source> from)
    implements PeerMessage.AboutSnapshots {
  /** The maximum number of sources, which equals the maximum number of members in a group. */
  public static final int MAX_SOURCES = 255;

  /**
   * A member that has a snapshot. Its incarnation is included because the follower accepts replies
   * only from a known incarnation, and may not know this member yet.
   */
  public record Source(NodeId member, long incarnation) {}

  public FetchSnapshot {
    from = List.copyOf(from);
  }
}
