package io.pekkoraft.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;

/**
 * A group that the library runs for its own purposes, in a process that needs it. The application
 * cannot start or delete a group of its name. Implementations are safe to use from any thread.
 */
@InternalApi
public interface SystemGroup {

  String name();

  /** For messages: what the group is for, and which setting names it. */
  String description();

  /**
   * Whether clients in other processes cannot send it commands, and lists of the application's
   * groups leave it out. The list that one process gives another has room for one such group.
   */
  boolean isWithheld();

  /** Whether it starts with the extension, and not on first use. */
  boolean startsAtOnce();

  /** Whether the process is ready only while its member of this group is. */
  default boolean decidesReadiness() {
    return true;
  }

  /** Whether it is one of the groups that are backed up in the state of one moment. */
  default boolean isPartition() {
    return false;
  }

  /**
   * Says why the state of this process's member is unfit for a backup, or gives an empty string. It
   * fails if the member cannot tell.
   */
  default CompletionStage<String> obstacleToBackup() {
    return CompletableFuture.completedFuture("");
  }

  /**
   * Starts this process's part of it, unless that has started.
   *
   * @throws OperatorException if it cannot be started here; the message names the key
   * @throws IllegalStateException if the actor system is ending
   */
  void start();

  /** Gives up what this process holds in the group, before the members stop. Never fails. */
  CompletionStage<Done> leave(Duration timeout);
}
