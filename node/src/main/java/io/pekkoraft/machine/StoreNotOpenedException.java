package io.pekkoraft.machine;

/** A state machine's own store failed before it was given any command. */
public final class StoreNotOpenedException extends Exception {
  private static final long serialVersionUID = 1;

  StoreNotOpenedException(Throwable cause) {
    super("the state machine's store cannot be opened: " + cause, cause);
  }
}
