package io.pekkoraft.role.identity;

import io.pekkoraft.log.NodeId;

/**
 * Two processes had the name of this member, and a copy of one data directory: the group has
 * decided for the other one, which it had known before. This one never takes part again.
 */
public final class DuplicateProcessException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DuplicateProcessException(NodeId member) {
    super(
        "another process is '"
            + member
            + "', with this data directory or a copy of it, and the group has known that one"
            + " before: this one has stopped for good. Delete its data directory or rename it, so"
            + " that it does not start again. A member that is to move is stopped first, and its"
            + " old directory renamed");
  }
}
