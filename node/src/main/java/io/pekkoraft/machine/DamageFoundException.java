package io.pekkoraft.machine;

/**
 * The state machine's store has damage that no command has hit yet. The member keeps running until
 * another member offers a snapshot, because all members could have such damage.
 */
public final class DamageFoundException extends Exception {
  private static final long serialVersionUID = 1;

  DamageFoundException(StateLostException damage) {
    super(damage.getMessage(), damage);
  }
}
