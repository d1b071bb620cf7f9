package io.pekkoraft.testkit.workload;

import java.nio.ByteBuffer;

/** Every simulated command begins with the number of its operation, so that checks can find it. */
public final class CommandNumbers {
  /** The number of a command that belongs to no single operation, and so is not tracked. */
  public static final long NONE = 0;

  private CommandNumbers() {}

  /** Prefixes a command with its operation's number. */
  public static byte[] numbered(long id, byte[] command) {
    return ByteBuffer.allocate(Long.BYTES + command.length).putLong(id).put(command).array();
  }

  /** Returns a command's operation number, or {@link #NONE} if the command is too short. */
  public static long idOf(byte[] command) {
    return command.length < Long.BYTES ? NONE : ByteBuffer.wrap(command).getLong();
  }
}
