package io.pekkoraft.testkit.workload;

import java.nio.ByteBuffer;

/** Every simulated command begins with the number of its operation, so that checks can find it. */
public final class CommandNumbers {
  /** In place of a number, for a command that several operations may share. */
  public static final long NONE = 0;

  private CommandNumbers() {}

  /** An application's command as it is proposed. */
  public static byte[] numbered(long id, byte[] command) {
    return ByteBuffer.allocate(Long.BYTES + command.length).putLong(id).put(command).array();
  }

  /** The number that a command begins with; {@link #NONE} if it is too short. */
  public static long idOf(byte[] command) {
    return command.length < Long.BYTES ? NONE : ByteBuffer.wrap(command).getLong();
  }
}
