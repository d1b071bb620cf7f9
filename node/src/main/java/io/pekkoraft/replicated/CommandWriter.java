package io.pekkoraft.replicated;

/**
 * Turns commands into bytes. A command that a member cannot read would stop it, so none is sent.
 */
record CommandWriter(Handlers<?> handlers, SerializedValues values) {

  /**
   * @throws IllegalArgumentException if the command has no handler, or cannot be read back
   */
  byte[] write(Object command) {
    int version = handlers.versionNeededBy(command);
    if (version == 0) {
      throw new IllegalArgumentException(
          "the command %s has no handler; add one with onCommand"
              .formatted(command.getClass().getName()));
    }
    return RequestLayout.command(
        version,
        values.writeReadable(
            "the command", command, copy -> handlers.ofCommand(copy, version) != null));
  }
}
