package io.pekkoraft.machine;

import org.jspecify.annotations.Nullable;

/**
 * This member cannot read a command that its sender could read. Other members may have applied and
 * confirmed the command, so an operator must not be told to skip it.
 */
public final class UnreadableCommandException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public UnreadableCommandException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
