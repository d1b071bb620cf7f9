package io.pekkoraft.role.apply;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.context.NodeContext;

/** Finds out whether this member's commands have had other results than the leader's. */
public final class ResultCheck {
  private final NodeContext node;
  private final ResultHashes hashes = new ResultHashes();

  public ResultCheck(NodeContext node) {
    this.node = node;
  }

  /** Of this member's recent results. */
  public ResultHashes hashes() {
    return hashes;
  }

  public void applied(NodeCommand.Applied applied) {
    if (!node.isWitness()) { // a witness has no results
      hashes.applied(applied);
    }
  }

  /** A leader that has seen a difference sends its hashes, so that the first one can be named. */
  public void compare(NodeId leader, Heartbeat heartbeat) {
    if (!heartbeat.results().isEmpty() && hashes.differsAt(leader) == 0) {
      long differs = hashes.compare(leader, heartbeat.resultsThrough(), heartbeat.results());
      if (differs > 0) {
        node.observer().resultsDiffer(differs, leader);
      }
    }
  }
}
