package io.pekkoraft.journal.query;

import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalQueryException.Reason;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.protocol.ItemPosition;
import io.pekkoraft.journal.protocol.Stamps;
import org.apache.pekko.persistence.query.Offset;

/** Translates the failures of the journal's client into those that users of queries see. */
final class QueryFailures {
  private QueryFailures() {}

  static Throwable of(String query, Throwable failure) {
    if (!(failure instanceof JournalRequestException refusal)) {
      return failure;
    }
    String detail = String.valueOf(refusal.getMessage());
    return switch (refusal.reason()) {
      case EPOCH_CHANGED -> epochChanged(query);
      case CLOSED -> new JournalQueryException(Reason.CLOSED, query, detail, refusal);
      default -> new JournalQueryException(Reason.UNAVAILABLE, query, detail, refusal);
    };
  }

  /**
   * Returns whether a stream should retry. An epoch change is harmless if the stream has not yet
   * received an answer.
   */
  static boolean isTemporary(Throwable failure, boolean hasAnswer) {
    if (!(failure instanceof JournalRequestException refusal)) {
      return false;
    }
    return switch (refusal.reason()) {
      case UNAVAILABLE, OVERLOADED -> true;
      case EPOCH_CHANGED -> !hasAnswer;
      default -> false;
    };
  }

  static JournalQueryException unknownOffset(PagedQuery<?> query, long lastStamp) {
    return new JournalQueryException(
        Reason.UNKNOWN_OFFSET,
        query.name(),
        ("the offset is %d, but the journal ends at %d. The offset comes from another journal,"
                + " or from events that were lost in a restore. Check the read model, and"
                + " then reset its offset")
            .formatted(Stamps.offsetOf(query.reached()), Stamps.offsetOf(lastStamp)),
        null);
  }

  static JournalQueryException lostOffset(String query, Offset lastKept) {
    return new JournalQueryException(
        Reason.UNKNOWN_OFFSET,
        query,
        "the event at the offset was lost in a restore or a recovery, so the read model has data"
            + " that the journal lacks. Rebuild the read model, or correct it and"
            + " continue from the last kept offset, which is "
            + lastKept,
        null,
        lastKept);
  }

  static JournalQueryException offsetBeforeImport(String query) {
    return new JournalQueryException(
        Reason.UNKNOWN_OFFSET,
        query,
        "the offset is from before the import, which gave all items new offsets, so the whole"
            + " history would be delivered again. Clear the stored offset, and then rebuild the"
            + " read model or set a new offset. See docs/journal-migration.md",
        null);
  }

  static JournalQueryException epochChanged(String query) {
    return new JournalQueryException(
        Reason.EPOCH_CHANGED,
        query,
        "the journal was recovered, restored or formed again, so events that were delivered may be"
            + " lost. Check the read model before you continue from its offset",
        null);
  }

  static JournalQueryException unreadable(String query, ItemPosition item, Throwable cause) {
    return new JournalQueryException(
            Reason.UNREADABLE_VALUE,
            query,
            "the event or state number %d of '%s' cannot be read. Check its serializer and event adapter: %s"
                .formatted(item.number(), item.persistenceId(), cause),
            cause)
        .at(item);
  }
}
