package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of an entity take effect. No clock is involved.
 *
 * <ol>
 *   <li>A write has to follow the highest sequence number, so a history never forks.
 *   <li>An open makes its process the owner, and only the owner's later writes are stored. So a
 *       write is either included in what a recovery replays, or never stored.
 *   <li>Only the owner deletes events, so none disappears while the owner replays them. From
 *       version 2 on, only the owner changes snapshots.
 *   <li>After a restore, a process that kept running has to show that its entity is up to date.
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
      return fenced(head);
    }
    if (write.follows() != head.highest && !mayBeginAnywhere(head, batch)) {
      return new OperationResult(OperationResult.Code.CONFLICT, head.highest);
    }
    if (write.asOwner() && write.follows() > 0 && mayBeOutdated(head, batch)) {
      return fenced(head); // a restored history can have the same owner and length as a lost one
    }
    return null;
  }

  private static boolean isLaterWriteOfOwner(EntityHead head, long bootId, long count) {
    return head.owner == 0 || (head.owner == bootId && count > head.ownerCount);
  }

  /**
   * An id without events may begin at any number, as it does after a snapshot that was moved in.
   */
  private static boolean mayBeginAnywhere(EntityHead head, JournalBatch batch) {
    return head.highest == 0 && !mayBeOutdated(head, batch);
  }

  /**
   * Returns whether the id was opened again after the instance that sends this change of snapshots.
   * An open from before an export does not count, because the events may be elsewhere by now, and
   * then no open will follow.
   */
  static boolean isDeposed(EntityHead head, JournalBatch batch, long count, long generation) {
    return head.owner != 0
        && head.openGeneration == generation
        && (head.owner != batch.bootId() || count < head.openCount);
  }

  static boolean mayDelete(
      EntityHead head, JournalBatch batch, JournalOperation.DeleteEvents deletion) {
    boolean isDeposed = deletion.asOwner() && head.owner != 0 && head.owner != batch.bootId();
    return !isDeposed && !mayBeOutdated(head, batch);
  }

  /**
   * Returns whether the sender's entity may have a state that a restore has lost. That is so from a
   * change of the epoch until the process opens the id again, or stores a write of it.
   */
  static boolean mayBeOutdated(EntityHead head, JournalBatch batch) {
    long changed = batch.epochCount();
    boolean hasOpened = head.owner == batch.bootId() && head.ownerCount > changed;
    boolean hasWritten = head.writer == batch.bootId() && head.writerCount > changed;
    return changed != 0 && !hasOpened && !hasWritten;
  }

  static OperationResult fenced(EntityHead head) {
    return new OperationResult(OperationResult.Code.FENCED, head.highest);
  }
}
