package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.OperationResult;

/** Creates the exceptions for failed changes. The messages give the cause and the remedy. */
final class ChangeFailures {
  private ChangeFailures() {}

  /** Returns the exception for a result other than {@code DONE} or {@code CONTINUE}. */
  static JournalRequestException refusedBy(PendingChange change, OperationResult result) {
    if (result.equals(OperationResult.FULL)) {
      String why =
          "The journal takes no new data, because the disks of its members are almost full. Enlarge"
              + " the disks, or delete data and purge it. The setting free-space-margin says how"
              + " much space must stay free. See docs/journal.md#full-disks.";
      return of(change, Reason.FULL, why);
    } else if (result.code() == OperationResult.Code.LOCKED) {
      String why =
          "The journal is locked, because an import has not finished or an export has begun."
              + " See docs/journal-migration.md.";
      return of(change, Reason.LOCKED, why);
    } else if (result.code() == OperationResult.Code.CONFLICT) {
      String why =
          "It does not follow the stored %s %d. Another writer was first, or the journal was restored."
              .formatted(
                  change.kind == PendingChange.Kind.STATE ? "revision" : "sequence number",
                  result.value());
      return of(change, Reason.CONFLICT, why);
    }
    String why =
        change.epoch.firstCount() == 0
            ? "Another instance of the entity has started and taken over this persistence id. Only"
                + " one instance may write at a time."
            : "Another instance of the entity has taken over this persistence id, or the journal"
                + " was restored while this instance was running. Restart the entity or this"
                + " node.";
    return of(change, Reason.FENCED, why);
  }

  /** Returns the exception for a command that failed as a whole. */
  static JournalRequestException after(PendingChange change, Outcome outcome) {
    if (outcome instanceof Outcome.Committed) {
      String why =
          "The journal's members cannot decode the request. They may run an older release.";
      return of(change, Reason.INVALID, why);
    } else if (outcome instanceof Outcome.TooLarge limit) {
      String why =
          "The members accept commands of at most %d bytes. Set the same max-command-bytes everywhere."
              .formatted(limit.limitBytes());
      return of(change, Reason.TOO_LARGE, why);
    }
    return switch (outcome.cause()) {
      case OTHER_EPOCH -> epochChanged(change);
      case CLOSED -> GroupLink.closedFailure(change.mayBeDone);
      default -> of(change, Reason.UNAVAILABLE, "It was refused: " + outcome + ".");
    };
  }

  static JournalRequestException epochChanged(PendingChange change) {
    String why =
        "The journal was recovered, restored or formed again. Restart the entity, or read its"
            + " durable state again on this node. Restarting the node also works.";
    return of(change, Reason.EPOCH_CHANGED, why);
  }

  static JournalRequestException invalid(PendingChange change, RuntimeException cause) {
    return of(change, Reason.INVALID, "It is not valid: " + cause.getMessage() + ".");
  }

  static JournalRequestException of(PendingChange change, Reason reason, String why) {
    return new JournalRequestException(
        reason,
        change.mayBeDone || change.isInFlight,
        "A request for '" + change.lane.persistenceId() + "' failed. " + why);
  }
}
