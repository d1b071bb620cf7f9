package io.pekkoraft.role.request;

import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage.Placed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Records which entries of a leader's term hold requests that other members forwarded. A
 * <em>placement</em> is the log index of one such request. The leader sends each follower this
 * information with the entries. So a follower can tell from its log what became of its clients'
 * requests, even if the leader dies.
 */
public final class Placements {
  private record Placement(long index, long bootId, long requestId) {}

  /**
   * The placements of each follower's requests, in log order. A placement is removed once the
   * follower has its entry on disk or in a snapshot.
   */
  private final Map<NodeId, Deque<Placement>> followers = new HashMap<>();

  void add(ForwardedRequest request, long index) {
    followers
        .computeIfAbsent(request.from(), follower -> new ArrayDeque<>())
        .addLast(new Placement(index, request.bootId(), request.requestId()));
  }

  /**
   * Returns the placements of the follower's own requests within the given slice of the log.
   *
   * @param bootId the follower's boot id, to which the entries are addressed
   * @param settledIndex the last index that will not be sent to the follower again
   */
  public List<Placed> of(NodeId follower, long bootId, long settledIndex, EntrySlice slice) {
    Deque<Placement> placements = followers.get(follower);
    if (placements == null) {
      return List.of();
    }
    while (!placements.isEmpty() && placements.getFirst().index() <= settledIndex) {
      placements.removeFirst();
    }
    List<Placed> placed = new ArrayList<>();
    // Search from the end, because the slice usually has the newest entries.
    for (Iterator<Placement> newest = placements.descendingIterator(); newest.hasNext(); ) {
      Placement placement = newest.next();
      if (placement.index() <= slice.previous().index()) {
        break;
      }
      if (placement.index() <= slice.lastIndex() && placement.bootId() == bootId) {
        placed.add(new Placed(placement.index(), placement.requestId()));
      }
    }
    Collections.reverse(placed);
    return placed;
  }

  /**
   * Returns whether an entry in the index range (after, through] holds a request that the follower
   * has forwarded.
   */
  public boolean hasAny(NodeId follower, long after, long through) {
    Deque<Placement> placements = followers.get(follower);
    if (placements != null) {
      for (Placement placement : placements) {
        if (placement.index() > after) {
          return placement.index() <= through;
        }
      }
    }
    return false;
  }

  void clear() {
    followers.clear();
  }
}
