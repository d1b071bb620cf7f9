package io.pekkoraft.journal.query;

import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalQueryException.Reason;
import io.pekkoraft.journal.client.JournalRequestException;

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

  static JournalQueryException epochChanged(String query) {
    return new JournalQueryException(
        Reason.EPOCH_CHANGED,
        query,
        "the journal was recovered, restored or formed again, so events that were delivered may be"
            + " lost. Check the read model before you continue from its offset",
        null);
  }

  static JournalQueryException unreadable(
      String query, String persistenceId, long number, Throwable cause) {
    return new JournalQueryException(
        Reason.UNREADABLE_VALUE,
        query,
        "number %d of '%s' cannot be read. Check its serializer and event adapter: %s"
            .formatted(number, persistenceId, cause),
        cause);
  }
}
