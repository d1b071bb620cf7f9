package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.api.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Wraps a state machine. Each command is prefixed with a number, to make it unique, and with
 * padding, to make the log grow. The wrapped state machine sees neither.
 */
final class NumberedCommands implements StateMachine {
  private static final int HEAD = Long.BYTES + Short.BYTES;

  private final StateMachine inner;
  private final boolean quick;
  private final int version;
  private int inForce = 1;

  NumberedCommands(StateMachine inner) {
    this(inner, false, 1);
  }

  /**
   * @param version the newest supported version. From version 2 on, a snapshot starts with the
   *     number of the version that wrote it
   */
  NumberedCommands(StateMachine inner, boolean quick, int version) {
    this.inner = inner;
    this.quick = quick;
    this.version = version;
  }

  @Override
  public int newestVersion() {
    return version;
  }

  @Override
  public void useVersion(int now) {
    inForce = now;
  }

  static byte[] command(long number, int padding, byte[] inner) {
    return ByteBuffer.allocate(HEAD + padding + inner.length)
        .putLong(number)
        .putShort((short) padding)
        .put(new byte[padding])
        .put(inner)
        .array();
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    int padding = ByteBuffer.wrap(command).getShort(Long.BYTES);
    return inner.apply(index, Arrays.copyOfRange(command, HEAD + padding, command.length));
  }

  /** Queries have no prefix, because they do not enter the log. */
  @Override
  public byte[] query(byte[] query) {
    return inner.query(query);
  }

  @Override
  public boolean appliesQuickly() {
    return quick;
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    if (inForce > 1) {
      out.write(inForce);
    }
    inner.writeSnapshot(out);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    if (inForce > 1 && in.read() != inForce) {
      throw new IOException(
          "a snapshot of another version was given; the version in force is " + inForce);
    }
    inner.restore(in);
  }
}
