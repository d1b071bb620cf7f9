package io.pekkoraft.machine;

/**
 * The state machine's store has damage that no command has hit yet. The member keeps running until
 * another member offers a snapshot to replace the store. It does not stop at once, because all
 * members could have such damage, and stopping would then take the whole group down.
 */
public final class DamageFoundException extends Exception {
  private static final long serialVersionUID = 1;

  private final StateLostException damage;

  public DamageFoundException(StateLostException damage) {
    super(damage.getMessage(), damage);
    this.damage = damage;
  }

  public StateLostException damage() {
    return damage;
  }
}
