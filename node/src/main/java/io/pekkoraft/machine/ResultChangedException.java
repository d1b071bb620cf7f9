package io.pekkoraft.machine;

/** The state machine has applied an entry again, and not with the effect that it had before. */
public final class ResultChangedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ResultChangedException() {
    super(
        "by this entry, the state machine has produced other results than it did before on this"
            + " member, or another state");
  }
}
