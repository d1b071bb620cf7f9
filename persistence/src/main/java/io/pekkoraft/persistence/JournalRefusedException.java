package io.pekkoraft.persistence;

/** Thrown if a journal is unsafe to use. Nothing was written, and the message says what to do. */
public final class JournalRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why a journal is refused. */
  public enum Reason {
    /** The member is not new, but has lost its log and with it the record of its votes. */
    NEEDS_READMISSION,
    /** The journal belongs to another node, group or incarnation. */
    FOREIGN,
    /** The journal is incomplete or inconsistent. */
    DAMAGED,
    /** The underlying store is damaged, and may have lost acknowledged events. */
    NEEDS_REPAIR
  }

  private final Reason reason;

  public JournalRefusedException(Reason reason, String message) {
    super(reason + ": " + message);
    this.reason = reason;
  }

  JournalRefusedException(Reason reason, Throwable cause) {
    super(reason + ": " + cause.getMessage(), cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
