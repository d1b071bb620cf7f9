package io.pekkoraft.machine;

/**
 * Marks a store's {@linkplain ReplaceableStore#damage damage} that can end without a repair. A file
 * that cannot be read is such damage, because a bad block and a long outage of the storage look the
 * same while they last. An outage can hit all members, so none may depend on another's snapshot.
 */
public interface PassingDamage {
  /** Returns whether the damage is gone. The result then stays true. Thread-safe, and quick. */
  boolean hasPassed();

  /** Tries the failing operation once more, so that {@link #hasPassed} is up to date. Blocks. */
  default void checkNow() {}
}
