package io.pekkoraft.cluster.member;

import io.pekkoraft.log.NodeId;
import java.util.List;

/** Says how this process becomes a member of a group when it has no data for that group yet. */
public sealed interface Participation {

  /**
   * The process forms or joins the group as the {@code pekko-raft.node} settings say. The group
   * runs on all processes.
   *
   * @param earlierBackup describes a backup from an earlier epoch of this group; empty if no such
   *     backup is known
   */
  record Configured(String earlierBackup) implements Participation {}

  /** The process forms the group with the given founders, and is one of them. */
  record Forms(List<NodeId> founders) implements Participation {}

  /** The process joins the group, and never forms it automatically. */
  record Joins(boolean asLearner) implements Participation {}
}
