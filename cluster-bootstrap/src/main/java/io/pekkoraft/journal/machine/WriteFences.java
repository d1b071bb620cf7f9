package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes of events are stored. No clock is involved.
 *
 * <ol>
 *   <li>A write has to follow the highest sequence number, so a history never forks.
 *   <li>An open makes its process the owner, and only the owner's later writes are stored. So a
 *       write is either included in what a recovery replays, or never stored.
 *   <li>A repetition of the latest write succeeds without being stored again.
 * </ol>
 */
final class WriteFences {
  private WriteFences() {}

  /** Returns false for an open that a later open or write of the same process has overtaken. */
  static boolean takesOwnership(EntityHead head, long bootId, long count) {
    return head.owner != bootId || count > head.ownerCount;
  }

  /** Returns the result of a write that must not be stored, or null if it is to be stored. */
  static @Nullable OperationResult check(
      EntityHead head, JournalBatch batch, JournalOperation.Append write) {
    if (head.writer == batch.bootId() && head.writerCount == write.count()) {
      return OperationResult.DONE;
    }
    if (write.asOwner() && !isLaterWriteOfOwner(head, batch.bootId(), write.count())) {
      return new OperationResult(OperationResult.Code.FENCED, head.highest);
    }
    if (write.follows() != head.highest && !mayBeginAnywhere(head, batch, write)) {
      return new OperationResult(OperationResult.Code.CONFLICT, head.highest);
    }
    return null;
  }

  private static boolean isLaterWriteOfOwner(EntityHead head, long bootId, long count) {
    return head.owner == 0 || (head.owner == bootId && count > head.ownerCount);
  }

  /**
   * An id without events may begin at any number, as it does after a snapshot that was moved in.
   * But a restore may have lost the events of a running entity, so a process that has seen the
   * epoch change has to open the id again first.
   */
  private static boolean mayBeginAnywhere(
      EntityHead head, JournalBatch batch, JournalOperation.Append write) {
    boolean mayBeOutdated = write.asOwner() && batch.epochCount() != 0;
    return head.highest == 0 && (!mayBeOutdated || head.ownerCount > batch.epochCount());
  }
}
