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
    int version = handlers.versionNeededBy(command.getClass());
    if (version == 0) {
      throw new IllegalArgumentException(
          "the command %s has no handler; add one with onCommand"
              .formatted(command.getClass().getName()));
    }
    return RequestLayout.command(
        version, values.writeCommand(command, copy -> handlers.ofCommand(copy, version) != null));
  }
}
