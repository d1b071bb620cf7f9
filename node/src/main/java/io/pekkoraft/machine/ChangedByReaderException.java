package io.pekkoraft.machine;

/**
 * A query or a serializer has changed this member's state. No other member has that change, so the
 * member rebuilds its state from its snapshot and its log.
 */
public final class ChangedByReaderException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public ChangedByReaderException(String message) {
    super(message);
  }
}
