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
 * Which entries of a leader's term are requests that other members forwarded to it. It tells each
 * follower of its own ones, with the entries themselves: so a follower knows of every entry of that
 * term whether it is a request of its clients, and what became of those when the leader dies.
 */
public final class Placements {
  private record Placement(long index, long life, long requestId) {}

  /** In the order of the log; what the follower has on disk, or gets as a snapshot, is gone. */
  private final Map<NodeId, Deque<Placement>> followers = new HashMap<>();

  void add(ForwardedRequest request, long index) {
    followers
        .computeIfAbsent(request.from(), follower -> new ArrayDeque<>())
        .addLast(new Placement(index, request.life(), request.requestId()));
  }

  /**
   * The follower's own requests among the entries that it is sent.
   *
   * @param life the one that the entries are addressed to
   * @param settledIndex entries up to here are not sent to it any more
   */
  public List<Placed> of(NodeId follower, long life, long settledIndex, EntrySlice slice) {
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
      if (placement.index() <= slice.lastIndex() && placement.life() == life) {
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
