package io.pekkoraft.host;

import io.pekkoraft.api.RaftGroup;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** A member that runs in this process, as its owner sees it. */
public interface HostedMember extends RaftGroup {

  /**
   * Completed when the member's actors have ended and its names and files are free, so that it can
   * be started again. Unlike the stage of {@link #stop} it has no timeout, and an actor completes
   * it: dependent actions must not block.
   */
  CompletionStage<Done> ended();

  /**
   * Removes the files that earlier backups and transfers of a {@link
   * io.pekkoraft.api.FileBackedState} have left at this member. It waits for those that are still
   * running, and fails with a {@link java.util.concurrent.TimeoutException} after {@code timeout}.
   *
   * @param idleCommand a command that changes nothing, and which may be proposed several times
   */
  CompletionStage<Done> removeSnapshotFiles(byte[] idleCommand, Duration timeout);
}
