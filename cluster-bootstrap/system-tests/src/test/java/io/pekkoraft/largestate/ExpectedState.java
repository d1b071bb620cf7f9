package io.pekkoraft.largestate;

import io.pekkoraft.largestate.LargeGroup.Content;
import java.util.zip.CRC32C;

/** The expected content of {@link Blocks} after a test's commands. */
final class ExpectedState {
  private final CRC32C sum = new CRC32C();
  private long length;
  private long writes;

  void addBlocks(int count) {
    for (int block = 0; block < count; block++) {
      add(Blocks.block(block));
    }
  }

  /** Adds {@link SteadyWrites} commands until the state reaches the given length. */
  void addWritesUpTo(long stateLength) {
    byte[] command = SteadyWrites.command();
    while (length < stateLength) {
      add(command);
      writes++;
    }
  }

  private void add(byte[] bytes) {
    sum.update(bytes);
    length += bytes.length;
  }

  long writes() {
    return writes;
  }

  Content content() {
    return new Content(length, sum.getValue());
  }
}
