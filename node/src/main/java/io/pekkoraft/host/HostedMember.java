package io.pekkoraft.host;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.client.RequestChannel;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.apache.pekko.Done;

/** The internal handle of a member that runs in this process. */
public interface HostedMember extends RaftGroup {

  /** Returns the channel that takes this member's requests. */
  RequestChannel channel();

  /**
   * Returns a stage that completes when the member's actors have stopped and released their names
   * and files, so that the member can be restarted. Unlike {@link #stop}, it has no timeout. An
   * actor completes the stage, so dependent actions must not block.
   */
  CompletionStage<Done> ended();

  /**
   * Removes the files that earlier backups and transfers of a {@link
   * io.pekkoraft.api.FileBackedState} have left at this member. Waits for transfers and backups
   * that are still running, and fails with a {@link java.util.concurrent.TimeoutException} after
   * {@code timeout}.
   *
   * @param idleCommand a command that changes nothing. The member proposes it, perhaps several
   *     times, so that it can take a newer snapshot that replaces the old files
   */
  CompletionStage<Done> removeSnapshotFiles(byte[] idleCommand, Duration timeout);

  /**
   * Takes a snapshot that includes the entry at {@code laterIndex}. The log then no longer retains
   * the entries up to {@code index}, even if a slow follower lacks them. The entries are deleted a
   * little later, unless a snapshot transfer or an absent member needs them.
   */
  CompletionStage<Done> dropLogThrough(long index, long laterIndex, Duration timeout);

  /**
   * Makes this leader hold back new commands until {@link #releaseWrites} is called with the same
   * id, or until {@code longest} has passed.
   *
   * @return the index of the leader's last entry; the stage fails if this member is not the leader
   */
  CompletionStage<Long> holdWrites(long id, Duration longest);

  void releaseWrites(long id);

  /** Returns an index that is at least the group's commit index at the time of this call. */
  CompletionStage<Long> currentIndex(Duration timeout);

  /**
   * Opens a backup of this member's state, which the caller has to close.
   *
   * @param leastIndex the index of an entry that the backup must include; 0 for a backup that is
   *     marked as possibly stale
   * @param begun receives the backup's last index as soon as that index is fixed
   */
  CompletionStage<InputStream> backupThrough(long leastIndex, LongConsumer begun, Duration timeout);
}
