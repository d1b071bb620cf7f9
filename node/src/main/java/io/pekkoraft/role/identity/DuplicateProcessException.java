package io.pekkoraft.role.identity;

import io.pekkoraft.log.NodeId;

/**
 * Signals that two processes ran with this member's id, on copies of one data directory. The group
 * has kept the other process, because it saw that one first. This process is excluded permanently.
 */
public final class DuplicateProcessException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DuplicateProcessException(NodeId member) {
    super(
        "another process is '"
            + member
            + "', and uses this data directory or a copy of it. The group knew that process first,"
            + " so this one has stopped for good. Rename the data directory of this"
            + " process, so that it does not start again. To move a member, first stop it and"
            + " rename its old directory");
  }
}
