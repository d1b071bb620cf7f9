package io.pekkoraft.machine;

/**
 * The state machine's store is damaged in a place that no command has needed. The member goes on
 * until another one offers a state, because all of them could have such damage.
 */
public final class DamageFoundException extends Exception {
  private static final long serialVersionUID = 1;

  DamageFoundException(StateLostException damage) {
    super(damage.getMessage(), damage);
  }
}
