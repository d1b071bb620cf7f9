package io.pekkoraft.cluster.remote;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An administration request to another process. */
public sealed interface RemoteQuestion {

  /** Requests the names of the groups that have a member in the process. */
  record Groups() implements RemoteQuestion {}

  /**
   * Requests the groups that can be backed up. A process that is starting, or has no data
   * directory, treats this request as {@link Groups}.
   */
  record Inventory() implements RemoteQuestion {}

  /**
   * Asks whether the process is ready, and whether its entities can work. A process that is
   * starting treats this request as {@link Groups}, and so does one that has neither a Pekko
   * Cluster nor the journal.
   */
  record Condition() implements RemoteQuestion {}

  /**
   * One step of fetching a backup from the process.
   *
   * @param run a random number that identifies the run. A run fetches one set of backups, with one
   *     backup for each group
   * @param attempt the number of the attempt within the run. Steps of earlier attempts are ignored
   * @param position an argument whose meaning depends on the step
   * @param length the number of bytes to read
   */
  record Backup(Step step, long run, int attempt, String group, long position, int length)
      implements RemoteQuestion {
    /** The names are part of the wire format. */
    public enum Step {
      /**
       * Briefly pause ("hold") new commands on the leader, and answer with the last index of the
       * leader's log.
       */
      HOLD,
      /**
       * Begin a backup that includes the entry at index {@code position}, and answer with the
       * backup's last index. Position 0 allows a stale backup.
       */
      BEGIN,
      /**
       * Answer with the index of a linearizable read, and end the pause that this attempt began
       * with {@link #HOLD}.
       */
      CONFIRM,
      /** End the pause that this attempt began with {@link #HOLD}. */
      RELEASE,
      /** Answer with the backup's bytes, starting at {@code position}. */
      READ,
      /** The group's backup is no longer needed. */
      CLOSE,
      /** The run is still active, so keep its backups available for reading. */
      KEEP,
      /** The run is over. */
      END,
      /**
       * Answer with 1 if the group was deleted in the process, and otherwise with 0. If {@code
       * position} is not 0, a deletion counts only if it happened at most {@code position} seconds
       * ago.
       */
      DELETED,
      /**
       * {@code raft backup} has stored a complete set of backups. {@code position} is the time of
       * that set, in seconds since 1970.
       */
      FETCHED
    }
  }

  /** Requests the status of a group's member. */
  record Status(String group) implements RemoteQuestion {}

  /** Requests a member's explanation of its status. */
  record Why(String group) implements RemoteQuestion {}

  /**
   * Asks whether the process's members could form these groups. The request can also permit those
   * members to form the groups.
   *
   * @param groups the group names. An empty list selects every group that is meant to have a member
   *     in each process
   * @param permitted the founders that may now form a group, by group name
   * @param initialized the incarnations of the data directories that {@code raft init} initializes
   */
  record Founding(List<String> groups, Map<String, Configuration> permitted, List<Long> initialized)
      implements RemoteQuestion {

    /** Creates a request that initializes no directory. */
    public Founding(List<String> groups, Map<String, Configuration> permitted) {
      this(groups, permitted, List.of());
    }
  }

  /**
   * Asks the process to form these groups on the members that its configuration lists.
   *
   * @param groups the group names. If the list is empty, the process forms nothing, and only
   *     reports which groups it could form
   */
  record Init(List<String> groups, Duration timeout) implements RemoteQuestion {}

  /**
   * Calls {@link io.pekkoraft.api.RaftGroup#waitingEffects}. Releases up to 0.6.0 treat this
   * request as {@link Groups}.
   *
   * @param giveUp the id of an effect to give up first, or empty
   */
  record Effects(String group, String giveUp, Duration timeout) implements RemoteQuestion {}

  /** Calls {@link io.pekkoraft.api.RaftGroup#changeMembers}. */
  record Change(String group, Configuration expected, Configuration wanted, Duration timeout)
      implements RemoteQuestion {}

  /** Calls {@link io.pekkoraft.api.RaftGroup#transferLeadership}. */
  record Transfer(String group, @Nullable NodeId to, Duration timeout) implements RemoteQuestion {}
}
