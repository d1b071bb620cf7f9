package io.pekkoraft.cluster.remote;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a process may ask another one. */
public sealed interface RemoteQuestion {

  /** Which groups have a member there? */
  record Groups() implements RemoteQuestion {}

  /**
   * What could be backed up from there? A process of release 0.3.0 or older takes this for {@link
   * Groups}.
   */
  record Inventory() implements RemoteQuestion {}

  /**
   * One step of fetching a backup from the process.
   *
   * @param run a random number that all steps of one set have in common
   * @param attempt counts the tries within the run. A step of an earlier one is ignored
   * @param position see the steps
   * @param length the bytes to read
   */
  record Backup(Step step, long run, int attempt, String group, long position, int length)
      implements RemoteQuestion {
    /** The names are part of the wire format. */
    public enum Step {
      /** The leader lets commands wait for a moment, and answers with its last index. */
      HOLD,
      /**
       * Begin a backup that has the entry at the position, or a possibly stale one for 0. The
       * answer is its last index.
       */
      BEGIN,
      /** Answer with the index of a linearizable read, and end the attempt's hold. */
      CONFIRM,
      /** End the attempt's hold. */
      RELEASE,
      /** Answer with the backup's bytes from the position on. */
      READ,
      /** The group's backup is no longer needed. */
      CLOSE,
      /** The run goes on, so keep its backups. */
      KEEP,
      /** The run is over. */
      END,
      /**
       * Answer with 1 if the application has deleted the group there, and otherwise 0. A position
       * other than 0 limits that to so many seconds ago.
       */
      DELETED,
      /**
       * {@code raft backup} has stored a complete set. The position is its time, in seconds since
       * 1970.
       */
      FETCHED
    }
  }

  /** How is the group's member there? */
  record Status(String group) implements RemoteQuestion {}

  /** Why is it so? */
  record Why(String group) implements RemoteQuestion {}

  /**
   * Could the members there form these groups?
   *
   * @param groups empty for all groups that are meant for all processes
   * @param permitted the founders that may form a group from now on, by its name
   */
  record Founding(List<String> groups, Map<String, Configuration> permitted)
      implements RemoteQuestion {}

  /**
   * Form these groups on the members that are listed there.
   *
   * @param groups empty to form none, and to ask which could be formed
   */
  record Init(List<String> groups, Duration timeout) implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#changeMembers}. */
  record Change(String group, Configuration expected, Configuration wanted, Duration timeout)
      implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#transferLeadership}. */
  record Transfer(String group, @Nullable NodeId to, Duration timeout) implements RemoteQuestion {}
}
