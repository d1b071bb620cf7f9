package io.pekkoraft.machine;

import java.io.IOException;

/**
 * The state machine's store is damaged, conflicts with the log, or ends before the log begins. The
 * member needs another member's state.
 */
public final class StateLostException extends IOException {
  private static final long serialVersionUID = 1L;

  public StateLostException(String message) {
    super(message);
  }
}
