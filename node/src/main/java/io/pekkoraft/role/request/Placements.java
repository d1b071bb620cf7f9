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
 * Records which entries of a leader's term are requests that other members forwarded. The leader
 * sends each follower this information with the entries. So a follower can tell from its log what
 * became of its clients' requests, even if the leader dies.
 */
public final class Placements {
  private record Placement(long index, long bootId, long requestId) {}

  /** In the order of the log; what the follower has on disk, or gets as a snapshot, is gone. */
  private final Map<NodeId, Deque<Placement>> followers = new HashMap<>();

  void add(ForwardedRequest request, long index) {
    followers
        .computeIfAbsent(request.from(), follower -> new ArrayDeque<>())
        .addLast(new Placement(index, request.bootId(), request.requestId()));
  }

  /**
   * The follower's own requests among the entries that it is sent.
   *
   * @param bootId the follower's boot id, to which the entries are addressed
   * @param settledIndex entries up to here are not sent to it any more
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
    // Mostly the newest entries are sent.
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

  void clear() {
    followers.clear();
  }
}
