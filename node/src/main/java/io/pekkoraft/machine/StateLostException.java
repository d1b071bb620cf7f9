package io.pekkoraft.machine;

import java.io.IOException;

/** The store of a state machine lacks what the log begins after: another member has to help. */
public final class StateLostException extends IOException {
  private static final long serialVersionUID = 1L;

  public StateLostException(String message) {
    super(message);
  }
}
