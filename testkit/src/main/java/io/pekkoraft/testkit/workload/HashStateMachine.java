package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A state machine whose state is a running hash. Each command contributes its index and its first
 * eight bytes, or its length if it is shorter. The result of a command is the new hash. The state
 * also has an array of earlier hashes, whose purpose is to make the snapshots larger.
 */
public final class HashStateMachine implements StateMachine {
  private static final int REGISTERS = 48;

  private final long[] registers = new long[REGISTERS];
  private long hash;

  @Override
  public byte[] apply(long index, byte[] command) {
    long id = command.length >= Long.BYTES ? ByteBuffer.wrap(command).getLong() : command.length;
    hash = Long.rotateLeft(hash ^ (id + index), 23) * 0x9E3779B97F4A7C15L + 1;
    registers[(int) (index % REGISTERS)] = hash;
    return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeLong(hash);
    for (long register : registers) {
      data.writeLong(register);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    hash = data.readLong();
    for (int i = 0; i < REGISTERS; i++) {
      registers[i] = data.readLong();
    }
  }

  /** Returns a hash that is equal on all members that have applied the same commands. */
  long stateHash() {
    long all = hash;
    for (long register : registers) {
      all = all * 31 + register;
    }
    return all;
  }
}
