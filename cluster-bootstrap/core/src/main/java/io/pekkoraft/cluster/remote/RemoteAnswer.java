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

/** What a process answers to a {@link RemoteQuestion}. */
public sealed interface RemoteAnswer {

  /**
   * The groups that have a member there: also the answer to who asks about any other one.
   *
   * @param names of the application's groups, sorted
   * @param coordination the group behind singletons and leases; empty if it has none there
   */
  record Groups(List<String> names, String coordination) implements RemoteAnswer {

    /** All of them. */
    public List<String> all() {
      List<String> all = new ArrayList<>(names);
      if (!coordination.isEmpty()) {
        all.add(coordination);
      }
      return all;
    }
  }

  /**
   * What can be backed up from the process.
   *
   * @param partitions the groups that have to be backed up at one moment, wherever they are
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
   * @param index as the step says; for a read, 0 while the backup is still being written
   * @param failure empty if the step was done
   */
  record Backup(long index, Bytes bytes, String failure) implements RemoteAnswer {}

  /** How the member is. */
  record Status(RaftStatus status) implements RemoteAnswer {}

  /** Why it is so. */
  record Why(Explanation explanation) implements RemoteAnswer {}

  /** Who the process is, and what its members of the groups in question could do. */
  record Founding(String cluster, NodeId node, boolean witness, Map<String, Founder> groups)
      implements RemoteAnswer {}

  /**
   * A member as a possible founder of its group.
   *
   * @param remark why it cannot form the group; while it waits, a backup of an earlier history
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
   * @param groups those that exist now or, if none was named, those that could be formed
   * @param obstacles why other groups were not formed, or could not be
   * @param backups of earlier histories of the groups that could be formed
   */
  record Init(
      List<String> founders, List<String> groups, List<String> obstacles, List<String> backups)
      implements RemoteAnswer {}

  /** What became of the change. */
  record Changed(MembershipOutcome outcome) implements RemoteAnswer {}

  /** What became of the transfer. */
  record Transferred(TransferOutcome outcome) implements RemoteAnswer {}
}
