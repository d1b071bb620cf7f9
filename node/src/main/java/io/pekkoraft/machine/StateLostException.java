package io.pekkoraft.machine;

import io.pekkoraft.persistence.file.UnreadableBlockException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's store is damaged, conflicts with the log, or ends before the log begins. The
 * member needs another member's state, unless the damage {@linkplain #hasPassed passes}.
 */
public final class StateLostException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable IOException damage;

  public StateLostException(String message) {
    this(message, null);
  }

  /**
   * @param damage the damage of the store or the snapshot. It does not become the cause, because
   *     the member's log is intact, and other code judges a failure by its causes
   */
  public StateLostException(String message, @Nullable IOException damage) {
    super(message);
    this.damage = damage;
  }

  /** Returns an exception for the same damage, with another message. */
  StateLostException with(String message) {
    return new StateLostException(message, damage);
  }

  /** Returns whether only reads have failed, so that the files may be intact. */
  public boolean mayPass() {
    return damage instanceof PassingDamage || mayPassUnnoticed();
  }

  /** Returns whether only another attempt can show that the damage has passed. */
  public boolean mayPassUnnoticed() {
    return damage instanceof UnreadableBlockException;
  }

  /** Returns whether the store has withdrawn its report of this damage. Thread-safe. */
  public boolean hasPassed() {
    return damage instanceof PassingDamage passing && passing.hasPassed();
  }
}
