package io.pekkoraft.role.replication;

import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.context.NodeContext;
import java.util.concurrent.TimeUnit;

/**
 * Sends an extra heartbeat after a commit. Followers normally learn of a commit from the next
 * append. If no append follows, they would otherwise wait up to a whole heartbeat interval.
 *
 * <p>A follower at which a reader waits is told at once. In the journal, all followers are also
 * told by a timer. One heartbeat then covers all commits until it fires, so the cost does not grow
 * with the load.
 */
public final class CommitNotices {
  /**
   * The delay from a commit to the extra heartbeat. Pekko's scheduler rounds it up to its tick,
   * which is 10 ms by default.
   */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final NodeContext node;
  private final Replication replication;
  private boolean isArmed;

  public CommitNotices(NodeContext node, Replication replication) {
    this.node = node;
    this.replication = replication;
  }

  public void commitAdvanced() {
    if (!isArmed && node.settings().policy().isReadAtFollowers()) {
      isArmed = true;
      node.arm(Timeout.COMMIT_NOTICE, DELAY_NANOS);
    }
  }

  public void onTimeout() {
    isArmed = false;
    replication.announceCommit(follower -> true);
  }

  /**
   * Tells the followers with readers that the whole log is committed. While it is not, the reply to
   * a later append asks again.
   */
  public void tellReaders() {
    long last = node.state().log().lastIndex();
    if (node.state().commitIndex() < last) {
      return;
    }
    for (Progress progress : replication.followers()) {
      if (progress.awaitedIndex == last) {
        progress.awaitedIndex = 0;
        replication.announceCommit(progress::equals);
      }
    }
  }

  /** Called when the member stops leading. */
  public void cancel() {
    if (isArmed) {
      node.cancel(Timeout.COMMIT_NOTICE);
    }
  }
}
