package io.pekkoraft.machine;

import io.pekkoraft.machine.SnapshotFileAccess.Content;
import java.io.IOException;
import java.io.OutputStream;

/** Tells a failure of a snapshot's file from a failure of the code that writes into it. */
final class WatchedOutput extends OutputStream {
  private final OutputStream file;

  /** It stays set if a call has not returned. */
  private boolean isInFile;

  private WatchedOutput(OutputStream file) {
    this.file = file;
  }

  /**
   * @throws UnwritableStateException if the writing fails although the file has not
   */
  static void write(Content state, OutputStream file) throws IOException {
    WatchedOutput out = new WatchedOutput(file);
    try {
      state.writeTo(out);
    } catch (IOException e) {
      throw out.isInFile ? e : UnwritableStateException.unlessPostponed(e);
    }
  }

  private boolean enter() {
    boolean hasFailed = isInFile;
    isInFile = true;
    return hasFailed;
  }

  @Override
  public void write(int one) throws IOException {
    boolean hasFailed = enter();
    file.write(one);
    isInFile = hasFailed;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    boolean hasFailed = enter();
    file.write(bytes, offset, length);
    isInFile = hasFailed;
  }

  @Override
  public void flush() throws IOException {
    boolean hasFailed = enter();
    file.flush();
    isInFile = hasFailed;
  }

  @Override
  public void close() throws IOException {
    boolean hasFailed = enter();
    file.close();
    isInFile = hasFailed;
  }
}
