package io.pekkoraft.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;

/**
 * A group that the library runs for its own purposes, in a process that needs it. The application
 * cannot start or delete a group with the same name. Implementations are thread-safe.
 */
@InternalApi
public interface SystemGroup {

  String name();

  /** Returns the group's purpose and the setting that names it, for use in error messages. */
  String description();

  /**
   * Whether the group is hidden: remote clients cannot send it commands, and lists of the
   * application's groups omit it. At most one group can be hidden, because the message that lists a
   * process's groups can carry only one hidden name.
   */
  boolean isWithheld();

  /** Whether the group starts with the extension, rather than on first use. */
  boolean startsAtOnce();

  /** Whether the readiness of the process depends on its member of this group. */
  default boolean decidesReadiness() {
    return true;
  }

  /**
   * Whether the group is a journal partition. All partitions are backed up at one point in time.
   */
  default boolean isPartition() {
    return false;
  }

  /**
   * Returns the reason why the local member cannot be backed up now, or an empty string if it can.
   * The stage fails if it is not known whether the member can be backed up.
   */
  default CompletionStage<String> obstacleToBackup() {
    return CompletableFuture.completedFuture("");
  }

  /**
   * Starts this process's member or client of the group, unless it is already running.
   *
   * @throws OperatorException if it cannot be started here; the message names the setting
   * @throws IllegalStateException if the actor system is ending
   */
  void start();

  /**
   * Releases anything that this process holds in the group, before the members stop. Never fails.
   */
  CompletionStage<Done> leave(Duration timeout);
}
