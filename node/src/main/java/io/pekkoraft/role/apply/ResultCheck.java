package io.pekkoraft.role.apply;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.request.Forwards;
import org.jspecify.annotations.Nullable;

/** Finds out whether this member's commands have had other results than the leader's. */
public final class ResultCheck {
  private final NodeContext node;
  private final ResultHashes hashes = new ResultHashes();

  private final long ownFeatures;
  private final Forwards forwards;

  /** The newest results from a leader, while this member has yet to apply some of their entries. */
  private @Nullable Told ahead;

  private record Told(NodeId leader, Heartbeat heartbeat) {}

  public ResultCheck(NodeContext node, long ownFeatures, Forwards forwards) {
    this.node = node;
    this.ownFeatures = ownFeatures;
    this.forwards = forwards;
  }

  /** Of this member's recent results. */
  public ResultHashes hashes() {
    return hashes;
  }

  public void applied(NodeCommand.Applied applied) {
    if (node.isWitness()) { // a witness has no results
      return;
    }
    long before = hashes.newest();
    hashes.applied(applied);
    if (ahead != null) {
      compareSingles(ahead, before);
    }
    forwards.distrustOwnResults(hashes.differs());
  }

  /**
   * A leader sends its results if it has seen a difference, so that the first one can be named, or
   * if a snapshot keeps it from comparing them itself.
   */
  public void compare(Header header, Heartbeat heartbeat) {
    NodeId leader = header.from();
    if (heartbeat.results().isEmpty() || hashes.differsAt(leader) != 0) {
      return;
    }
    if (!Feature.SINGLE_RESULTS.isIn(ownFeatures & header.features())) {
      found(hashes.compare(leader, heartbeat.resultsThrough(), heartbeat.results()), leader);
    } else if (PeerCheck.namesBootId(header)) { // else the leader may go by other features
      compareSingles(new Told(leader, heartbeat), 0);
    }
  }

  private void compareSingles(Told told, long after) {
    long through = told.heartbeat().resultsThrough();
    long differs = hashes.compareSingles(told.leader(), after, through, told.heartbeat().results());
    ahead = differs == 0 && through > hashes.newest() ? told : null;
    found(differs, told.leader());
  }

  private void found(long differs, NodeId leader) {
    if (differs > 0) {
      node.observer().resultsDiffer(differs, leader);
      forwards.distrustOwnResults(true);
    }
  }
}
