package io.pekkoraft.cluster.member;

import io.pekkoraft.log.NodeId;
import java.util.List;

/** How this process becomes a member of a group of which it has no data yet. */
public sealed interface Participation {

  /**
   * As the settings below {@code pekko-raft.node} say. The group is meant for all processes.
   *
   * @param earlierBackup names a backup of an earlier history of what the group stores; empty if
   *     none is known
   */
  record Configured(String earlierBackup) implements Participation {}

  /** It forms the group with these processes, of which it is one. */
  record Forms(List<NodeId> founders) implements Participation {}

  /** It joins the group, and never forms it. */
  record Joins(boolean asLearner) implements Participation {}
}
