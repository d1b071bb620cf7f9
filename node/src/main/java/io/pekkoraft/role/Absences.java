package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.replication.Progress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells the observer when this member begins and ceases to miss a leader or another member. It
 * keeps no time and arms no timer, so a group may sleep while a member is missing. The observer
 * decides whether an absence has lasted long enough for a warning.
 *
 * <p>Only a leader finds that a member is silent, because followers do not talk to each other.
 * After its term, it goes on missing that member for as long as the transport cannot reach its
 * process.
 */
final class Absences {
  private static final String ANSWERS = "answers again";

  private final NodeContext node;

  /** The silent members. The value says whether the member's process was unreachable too. */
  private final Map<NodeId, Boolean> silent = new TreeMap<>();

  private boolean isLeaderless;
  private boolean hasKnownLeader;

  Absences(NodeContext node) {
    this.node = node;
  }

  /** Called when an election timeout has passed without a leader. */
  void leaderMissing() {
    if (!isLeaderless) {
      isLeaderless = true;
      node.observer().missing(null);
    }
  }

  /**
   * Called when this member has to wait for its turn to hold an election. That wait is part of the
   * start of a process with many groups, so it counts only if the group has lost a leader.
   */
  void awaitsTurn() {
    if (hasKnownLeader) {
      leaderMissing();
    }
  }

  void leaderKnown() {
    hasKnownLeader = true;
    endLeaderless("knows a leader again");
  }

  /** Called by a leader whenever a heartbeat is due. */
  void leads(List<Progress> followers, QuorumWatch quorum) {
    for (Progress progress : followers) {
      NodeId member = progress.follower;
      if (quorum.hears(member)) {
        end(member, ANSWERS);
      } else if (isMember(member) && silent.put(member, !node.isWatched(member)) == null) {
        node.observer().missing(member);
      }
    }
    endRemoved();
  }

  /** Called periodically by a follower that has a leader. */
  void follows(NodeId leader) {
    endRemoved();
    for (NodeId member : List.copyOf(silent.keySet())) {
      if (node.isWatched(member) && silent.getOrDefault(member, false)) {
        end(member, ANSWERS);
      } else if (node.isWatched(member) || !node.isWatched(leader)) {
        // The transport cannot tell whether the member is back.
        end(member, "is now watched by another leader");
      }
    }
  }

  /**
   * Called with each message to a member that does not lead. A leader counts only replies, because
   * a member that cannot hear it may still send requests.
   */
  void heard(NodeId member) {
    end(member, ANSWERS);
  }

  /** Called when this member has stopped, has failed or was removed. */
  void leave() {
    endLeaderless("has ceased to take part, and no longer waits for a leader");
    for (NodeId member : List.copyOf(silent.keySet())) {
      end(member, "is no longer watched from here");
    }
  }

  private boolean isMember(NodeId id) {
    return node.state().configuration().member(id) != null;
  }

  private void endRemoved() {
    if (!silent.isEmpty()) {
      List.copyOf(silent.keySet()).stream()
          .filter(member -> !isMember(member))
          .forEach(member -> end(member, "has been removed"));
    }
  }

  private void end(NodeId member, String how) {
    if (!silent.isEmpty() && silent.remove(member) != null) {
      node.observer().missingEnded(member, how);
    }
  }

  private void endLeaderless(String how) {
    if (isLeaderless) {
      isLeaderless = false;
      node.observer().missingEnded(null, how);
    }
  }
}
