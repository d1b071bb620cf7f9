package io.pekkoraft.replicated;

/**
 * Serializes commands, and checks that they can be read back unchanged. An unreadable command would
 * stop the members.
 */
record CommandWriter(Handlers<?> handlers, SerializedValues values) {

  /**
   * @throws IllegalArgumentException if the command has no handler, or does not come back as it is
   */
  byte[] write(Object command) {
    return write(command, 1);
  }

  /** Like {@link #write(Object)}, for a command that no earlier version than this may apply. */
  byte[] write(Object command, int leastVersion) {
    int since = handlers.versionNeededBy(command.getClass());
    int version = Math.max(since, leastVersion);
    if (since == 0) {
      throw new IllegalArgumentException(
          "the command %s has no handler; add one with onCommand"
              .formatted(command.getClass().getName()));
    }
    return RequestLayout.command(
        version,
        values.writeStored(
            "the command", command, copy -> handlers.ofCommand(copy, version) != null));
  }
}
