package io.pekkoraft.product;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.Machine;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A place in the deployment: what outlives the processes that run there. */
final class Node {
  enum Kind {
    FULL,
    WITNESS,
    LEARNER,
    /** Has no member. */
    CLIENT
  }

  final NodeId id;
  final Kind kind;
  Machine machine;

  /** The group that its data directory belongs to. */
  Era era;

  /** Its {@code pekko-raft.node.members}. */
  List<Node> listed = List.of();

  boolean joins;
  int newestVersion = 1;

  /** Its {@code pekko-raft.total-retained-log-bytes}. */
  String totalLogBytes = "auto";

  StoredLedger.Store store = new StoredLedger.Store();

  /** Switched off or removed for now: no fault strikes it, and no service is expected of it. */
  boolean isAway;

  /** Whether it has formed a second journal with placed partitions since all was last served. */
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

  /** Whether its member of this group is meant to run now. */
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
