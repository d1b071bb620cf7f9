package io.pekkoraft.cluster.example;

import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** The example of {@code docs/state-machines.md}. */
// docs: begin machine
final class ByteCounter implements StateMachine {
  private long count;

  @Override
  public byte[] apply(long index, byte[] command) {
    if (command.length != Long.BYTES) {
      return new byte[0]; // means "invalid"; an exception would stop all members
    }
    count += decode(command);
    return encode(count);
  }

  @Override
  public byte[] query(byte[] query) {
    return encode(count);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    new DataOutputStream(out).writeLong(count);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    count = new DataInputStream(in).readLong();
  }

  static byte[] encode(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  static long decode(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }
}
// docs: end
