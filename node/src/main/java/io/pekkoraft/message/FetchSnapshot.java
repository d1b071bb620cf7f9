package io.pekkoraft.message;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that the entries it needs are compacted at the leader, and which members have a
 * snapshot for it. Unlike a heartbeat, it does not reset the follower's election timer.
 *
 * @param last up to here the snapshot has to go, at least: the leader's log follows it
 * @param from whom to ask, the first one first; at most {@link #MAX_SOURCES}
 */
@InternalApi
public record FetchSnapshot(long term, LogPosition last, List<Source> from)
    implements PeerMessage.AboutSnapshots {
  /** As many as a group has members. */
  public static final int MAX_SOURCES = 255;

  /** The receiver may not know yet that this is a member. */
  public record Source(NodeId member, long incarnation) {}

  public FetchSnapshot {
    from = List.copyOf(from);
  }
}
