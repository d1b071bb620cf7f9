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
            + "', and uses this data directory or a copy of it. The group knew that process first,"
            + " so this one has stopped for good. Rename or delete the data directory of this"
            + " process, so that it does not start again. To move a member, first stop it and"
            + " rename its old directory");
  }
}
