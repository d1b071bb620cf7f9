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
 *   <li>An {@code Open}, which an entity sends when it recovers, makes the sending process the
 *       owner of the persistence id. From then on, only writes that the owner sent after the {@code
 *       Open} are stored. So an earlier write is either replayed by the recovery or never stored.
 *       From state machine version 3 on, {@link FormerOwners} refuses a late copy of an earlier
 *       owner's {@code Open}.
 *   <li>Only the owner deletes events, so none disappears during the owner's replay. From state
 *       machine version 2 on, only the owner changes snapshots.
 *   <li>After a restore, a running entity may hold state that the journal has lost. It cannot
 *       delete events or change snapshots until its process has opened or written the id again.
 *   <li>A duplicate of the latest write succeeds without being stored again. The sender's boot id
 *       and the request's serial number identify the write, so there are no sessions that could
 *       expire.
 * </ol>
 */
final class WriteFences {
  private WriteFences() {}

  /**
   * Returns whether an {@code Open} takes effect. It does not if the owner repeats it, or if a
   * later request of the owner has overtaken it.
   */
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
      return fenced(head); // after a restore, owner and sequence number can match by chance
    }
    return null;
  }

  private static boolean isLaterWriteOfOwner(EntityHead head, long bootId, long count) {
    return head.owner == 0 || (head.owner == bootId && count > head.ownerCount);
  }

  /**
   * An id without events may start at any sequence number, for example if its entity has recovered
   * from a snapshot that was migrated without events.
   */
  private static boolean mayBeginAnywhere(EntityHead head, JournalBatch batch) {
    return head.highest == 0 && !mayBeOutdated(head, batch);
  }

  /**
   * Returns whether the sender of a snapshot change was replaced by a newer instance of the entity.
   * An {@code Open} from before an export is ignored. After an export, the entity may keep its
   * events in another journal and only its snapshots here. It then never sends an {@code Open} here
   * again, so the old owner would block its snapshots forever.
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
   * Returns whether the sender's entity may have state that a restore has lost. This is true after
   * an epoch change, until the process opens or successfully writes the id again.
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
