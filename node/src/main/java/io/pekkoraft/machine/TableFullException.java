package io.pekkoraft.machine;

/** Asks the member to roll its state back and apply the log again; see {@link TableLimits}. */
public final class TableFullException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TableFullException(Throwable escaped) {
    super(escaped);
  }
}
