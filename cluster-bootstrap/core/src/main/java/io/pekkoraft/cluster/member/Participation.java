package io.pekkoraft.cluster.member;

import io.pekkoraft.log.NodeId;
import java.util.List;

/** How this process becomes a member of a group of which it has no data yet. */
public sealed interface Participation {

  /**
   * The process follows the settings below {@code pekko-raft.node}. The group runs on all
   * processes.
   *
   * @param earlierBackup a description of a backup of the group's earlier history; empty if none is
   *     known
   */
  record Configured(String earlierBackup) implements Participation {}

  /** The process forms the group with the given founders, which include itself. */
  record Forms(List<NodeId> founders) implements Participation {}

  /** The process joins the group, and never forms it automatically. */
  record Joins(boolean asLearner) implements Participation {}
}
