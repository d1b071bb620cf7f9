package io.pekkoraft.product;

import org.jspecify.annotations.Nullable;

/**
 * A state of the {@link Ledger}. It stands for the sequence of commands that led to it. Compared by
 * identity.
 */
final class State {
  static final State EMPTY = new State(null, 0, 0);

  final @Nullable State previous;
  final long command;
  final long hash;

  /** How many commands led to it. */
  final int position;

  State(@Nullable State previous, long command, long hash) {
    this.previous = previous;
    this.command = command;
    this.hash = hash;
    this.position = previous == null ? 0 : previous.position + 1;
  }

  @Override
  public String toString() {
    return "state " + position + " (after command " + command + ")";
  }
}
