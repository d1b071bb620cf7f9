package io.pekkoraft.host;

import io.pekkoraft.api.RaftGroup;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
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

  /**
   * Takes a snapshot that includes {@code laterIndex}, and from now on keeps no entry up to {@code
   * index} for slow followers. The entries are deleted a little later, unless a transfer or an
   * absent member needs them.
   */
  CompletionStage<Done> dropLogThrough(long index, long laterIndex, Duration timeout);

  /**
   * Lets commands wait at this leader until {@link #releaseWrites} is called with the same id, but
   * no longer than {@code longest}.
   *
   * @return the index of the leader's last entry. It fails if this member does not lead
   */
  CompletionStage<Long> holdWrites(long id, Duration longest);

  void releaseWrites(long id);

  /** Returns an index that no entry exceeds which was committed before this call. */
  CompletionStage<Long> currentIndex(Duration timeout);

  /**
   * Opens a backup of this member's state, which the caller has to close.
   *
   * @param leastIndex an entry that it has to hold; 0 for a backup that is marked as possibly stale
   * @param begun receives the backup's last index as soon as later entries cannot get into it
   */
  CompletionStage<InputStream> backupThrough(long leastIndex, LongConsumer begun, Duration timeout);
}
