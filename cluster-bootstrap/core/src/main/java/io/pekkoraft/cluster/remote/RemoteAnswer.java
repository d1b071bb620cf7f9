package io.pekkoraft.cluster.remote;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The reply to a {@link RemoteQuestion}. */
public sealed interface RemoteAnswer {

  /**
   * The groups that have a member in the process. This is also the reply to a request about an
   * unknown group.
   *
   * @param names the sorted names of the application's groups
   * @param coordination the name of the coordination group; empty if the process runs no member of
   *     that group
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
   * @param partitions all journal partitions, including those on other processes. The backups of
   *     these partitions must all show the same point in time
   * @param processes the addresses of the other processes that the answering process knows
   * @param idle the groups in the answering process's data directory whose members are not running
   */
  record Inventory(
      NodeId node,
      List<String> partitions,
      List<String> processes,
      List<Replica> replicas,
      List<String> idle)
      implements RemoteAnswer {}

  /**
   * Describes a running member from which a backup could be taken.
   *
   * @param hasState false for a witness, and for a member that no longer applies commands
   * @param obstacle why the group must not be backed up now; empty if a backup is allowed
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
   * @param index the result, whose meaning depends on the step. For the step {@code READ}, it is 0
   *     while the backup is still being written
   * @param failure why the step has failed; empty if it has succeeded
   */
  record Backup(long index, Bytes bytes, String failure) implements RemoteAnswer {}

  /**
   * Says whether an application's node is ready, and whether its entities can work.
   *
   * @param cluster the value of {@code pekko-raft.node.cluster}
   * @param id the node's id; empty for a client
   * @param unready why the node is not ready; empty if it is
   * @param obstacle why some of its entities or singletons cannot work; empty if no such problem is
   *     known. This text can be empty even if the node is not ready, because entities can use the
   *     members on other nodes
   */
  record Condition(String cluster, String id, String unready, String obstacle, List<Peer> peers)
      implements RemoteAnswer {}

  /**
   * A process that the answering node knows. It may be that node itself.
   *
   * @param id the process's node id if it is a member of one of the answering node's system groups,
   *     such as the coordination group; otherwise empty
   * @param inCluster whether it belongs to the node's Pekko Cluster
   * @param unreachable whether that Cluster has marked it as unreachable
   */
  record Peer(String address, String id, boolean inCluster, boolean unreachable) {}

  /** The status of the member. */
  record Status(RaftStatus status) implements RemoteAnswer {}

  /** The member's explanation of its status. */
  record Why(Explanation explanation) implements RemoteAnswer {}

  /**
   * The identity of the process, and whether its members could form the requested groups.
   *
   * @param uninitialized null if the data directory needs no {@code raft init}
   */
  record Founding(
      String cluster,
      NodeId node,
      boolean witness,
      Map<String, Founder> groups,
      @Nullable Uninitialized uninitialized)
      implements RemoteAnswer {}

  /**
   * A data directory that {@code raft init} has not initialized.
   *
   * @param waiting the groups whose founders the application has named, and that wait for it
   */
  record Uninitialized(long incarnation, List<String> waiting) {}

  /**
   * Says whether a member could take part in forming its group.
   *
   * @param remark for {@code CANNOT_FORM}, the reason. For {@code WAITS}, it describes a backup
   *     from an earlier epoch of this group, if there is one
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
   * @param groups the requested groups that now exist. If the request named no group, these are the
   *     groups that could be formed
   * @param obstacles the reasons why the remaining groups were not formed, or cannot be formed
   * @param backups for the groups that could be formed, descriptions of any backups from their
   *     earlier epochs
   */
  record Init(
      List<String> founders, List<String> groups, List<String> obstacles, List<String> backups)
      implements RemoteAnswer {}

  /**
   * The result of {@link RemoteQuestion.Effects}.
   *
   * @param failure why the effect was not given up, or may not have been; otherwise empty
   */
  record Effects(WaitingEffects waiting, String failure) implements RemoteAnswer {}

  /** The outcome of a membership change. */
  record Changed(MembershipOutcome outcome) implements RemoteAnswer {}

  /** The outcome of a leadership transfer. */
  record Transferred(TransferOutcome outcome) implements RemoteAnswer {}
}
