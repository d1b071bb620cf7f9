package io.pekkoraft.machine;

import io.pekkoraft.machine.SnapshotFileAccess.Content;
import java.io.IOException;
import java.io.OutputStream;

/** Distinguishes I/O errors of a snapshot file from failures of the code that writes to it. */
final class WatchedOutput extends OutputStream {
  private final OutputStream file;

  /**
   * True during each call to the file's stream. It stays true once such a call has thrown, which
   * shows that the file caused the failure.
   */
  private boolean isInFile;

  private WatchedOutput(OutputStream file) {
    this.file = file;
  }

  /**
   * @throws UnwritableStateException if writing fails without an I/O error from the file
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
