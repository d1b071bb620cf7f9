package io.pekkoraft.machine;

import io.pekkoraft.persistence.file.NoSpaceException;

/**
 * A state machine's store cannot write, because its disk is full. The member goes back to its last
 * commit, and applies the log again until that succeeds.
 */
public final class DiskFullException extends NoSpaceException implements LocalFailure {
  private static final long serialVersionUID = 1;

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
