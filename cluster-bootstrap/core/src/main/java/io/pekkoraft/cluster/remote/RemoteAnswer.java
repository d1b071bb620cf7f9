package io.pekkoraft.cluster.remote;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The reply to a {@link RemoteQuestion}. */
public sealed interface RemoteAnswer {

  /**
   * The groups that have a member in the process. This is also the reply to a request about an
   * unknown group.
   *
   * @param names the sorted names of the application's groups
   * @param coordination the name of the coordination group; empty if the process has no member of
   *     it
   */
  record Groups(List<String> names, String coordination) implements RemoteAnswer {

    /** Returns all names, including that of the coordination group. */
    public List<String> all() {
      List<String> all = new ArrayList<>(names);
      if (!coordination.isEmpty()) {
        all.add(coordination);
      }
      return all;
    }
  }

  /**
   * The groups that can be backed up from the process.
   *
   * @param partitions all journal partitions, including those on other processes. They must be
   *     backed up at one point in time
   * @param processes the addresses of the other processes that it knows
   * @param idle the groups in its data directory whose members do not run
   */
  record Inventory(
      NodeId node,
      List<String> partitions,
      List<String> processes,
      List<Replica> replicas,
      List<String> idle)
      implements RemoteAnswer {}

  /**
   * A running member as the source of a backup.
   *
   * @param hasState false for a witness, and for a member that no longer applies commands
   * @param obstacle why the group must not be backed up now; empty if it may
   */
  record Replica(
      GroupIdentity group,
      long term,
      long appliedIndex,
      boolean leads,
      boolean hasState,
      String obstacle) {}

  /**
   * The result of a {@link RemoteQuestion.Backup}.
   *
   * @param index the result, whose meaning depends on the step. For a read, 0 while the backup is
   *     still being written
   * @param failure empty if the step was done
   */
  record Backup(long index, Bytes bytes, String failure) implements RemoteAnswer {}

  /**
   * The condition of a node of an application.
   *
   * @param cluster the value of {@code pekko-raft.node.cluster}
   * @param id empty for a client
   * @param unready why the node is not ready; empty if it is
   * @param obstacle why some of its entities cannot work; empty if nothing shows that. Entities can
   *     use other members, so a node that is not ready need not have an obstacle
   */
  record Condition(String cluster, String id, String unready, String obstacle, List<Peer> peers)
      implements RemoteAnswer {}

  /**
   * A process that a node knows, which may be that node itself.
   *
   * @param id empty unless it is a member of one of the node's system groups
   * @param inCluster whether it belongs to the node's Pekko Cluster
   * @param unreachable whether that Cluster has marked it as unreachable
   */
  record Peer(String address, String id, boolean inCluster, boolean unreachable) {}

  /** The status of the member. */
  record Status(RaftStatus status) implements RemoteAnswer {}

  /** The member's explanation of its status. */
  record Why(Explanation explanation) implements RemoteAnswer {}

  /** The identity of the process, and whether its members could form the requested groups. */
  record Founding(String cluster, NodeId node, boolean witness, Map<String, Founder> groups)
      implements RemoteAnswer {}

  /**
   * A member as a possible founder of its group.
   *
   * @param remark the reason for {@code CANNOT_FORM}. For {@code WAITS}, a description of any
   *     backup of an earlier history
   */
  record Founder(long incarnation, Stage stage, String remark) {

    /** The names are part of the wire format. */
    public enum Stage {
      WAITS,
      RUNS,
      CANNOT_FORM
    }
  }

  /**
   * The result of {@link RemoteQuestion.Init}.
   *
   * @param groups the requested groups that now exist or, if none was requested, the groups that
   *     could be formed
   * @param obstacles the reasons why other groups were not formed, or could not be
   * @param backups descriptions of any earlier backups of the groups that could be formed
   */
  record Init(
      List<String> founders, List<String> groups, List<String> obstacles, List<String> backups)
      implements RemoteAnswer {}

  /** The outcome of a membership change. */
  record Changed(MembershipOutcome outcome) implements RemoteAnswer {}

  /** The outcome of a leadership transfer. */
  record Transferred(TransferOutcome outcome) implements RemoteAnswer {}
}
