package io.pekkoraft.journal.client;

import io.pekkoraft.log.Printable;

/** A request to the journal did not succeed. */
public final class JournalRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why a request did not succeed. */
  public enum Reason {
    /** The sequence number or the revision does not follow the stored one. */
    CONFLICT,
    /**
     * Since this entity recovered, another writer has opened its persistence id, or the journal has
     * been restored.
     */
    FENCED,
    /** An import or an export has locked the journal. */
    LOCKED,
    /** The disks of the members are almost full, so the journal takes no new data. */
    FULL,
    /** The request does not fit into one command. */
    TOO_LARGE,
    /** An argument is not valid, or the group cannot read the request. */
    INVALID,
    /** Too many writes are waiting in this process. */
    OVERLOADED,
    /** The group did not answer in time, or it rejected the request. */
    UNAVAILABLE,
    /** The group was recovered, restored or formed again. */
    EPOCH_CHANGED,
    /** The client was closed, or the actor system has ended. */
    CLOSED
  }

  private final Reason reason;
  private final boolean mayBeDone;

  public JournalRequestException(Reason reason, boolean mayBeDone, String message) {
    super(Printable.of(mayBeDone ? message + " The request may have taken effect." : message));
    this.reason = reason;
    this.mayBeDone = mayBeDone;
  }

  public Reason reason() {
    return reason;
  }

  /** Returns false if the request certainly had no effect and never will have one. */
  public boolean mayBeDone() {
    return mayBeDone;
  }
}
