package io.pekkoraft.product;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.Machine;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The identity, machine and settings of a node, which survive restarts of its process. */
final class Node {
  enum Kind {
    FULL,
    WITNESS,
    LEARNER,
    /** A remote client, which runs no member. */
    CLIENT
  }

  final NodeId id;
  final Kind kind;
  Machine machine;

  /** The {@link Era} of the data in this node's directory. */
  Era era;

  /** The setting {@code pekko-raft.node.members}. */
  List<Node> listed = List.of();

  boolean joins;
  int newestVersion = 1;

  /** The node's build gives other replies to the commands up to this index. */
  long editedThrough;

  /** The setting {@code pekko-raft.total-retained-log-bytes}. */
  String totalLogBytes = "auto";

  StoredLedger.Store store = new StoredLedger.Store();

  /**
   * Whether the node is deliberately down or removed. Faults and {@link Service} checks then skip
   * it.
   */
  boolean isAway;

  /**
   * Whether the node may have formed its own, second copies of journal partitions since the last
   * {@link Service} check. This is tracked only in runs with placement.
   */
  boolean hasSecondPartitions;

  @Nullable AppProcess newestProcess;

  Node(String id, Kind kind, Machine machine, Era era) {
    this.id = NodeId.of(id);
    this.kind = kind;
    this.machine = machine;
    this.era = era;
  }

  AppProcess process() {
    return Objects.requireNonNull(newestProcess, "it was never started");
  }

  /** Returns whether this node's member of the group should be running. */
  boolean runs(Group group) {
    return !isAway && !(group == Group.LEDGER && process().isLedgerStopped);
  }

  boolean hasState() {
    return kind == Kind.FULL || kind == Kind.LEARNER;
  }

  @Override
  public String toString() {
    return id.value();
  }
}
