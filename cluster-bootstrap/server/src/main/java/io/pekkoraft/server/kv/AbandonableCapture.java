package io.pekkoraft.server.kv;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.machine.SnapshotLaterException;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state that was captured for a snapshot. Writing that snapshot can be aborted, to free the
 * memory that the captured state holds.
 */
final class AbandonableCapture implements CapturedState {
  private @Nullable CapturedState captured;
  private volatile boolean isAbandoned;

  AbandonableCapture(CapturedState captured) {
    this.captured = captured;
  }

  /**
   * Aborts the snapshot, and returns when the captured state has been released. If {@link #writeTo}
   * is running, its next write fails, and this method blocks until then.
   */
  void abandon() {
    isAbandoned = true;
    close();
  }

  @Override
  public synchronized void writeTo(OutputStream out) throws IOException {
    if (captured == null) {
      throw abandoned();
    }
    captured.writeTo(new AbandonableStream(out));
  }

  @Override
  public synchronized void close() {
    if (captured != null) {
      captured.close();
      captured = null;
    }
  }

  private static IOException abandoned() {
    return new SnapshotLaterException("another snapshot has replaced the captured state");
  }

  private final class AbandonableStream extends OutputStream {
    private final OutputStream out;

    AbandonableStream(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int one) throws IOException {
      failIfAbandoned();
      out.write(one);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      failIfAbandoned();
      out.write(bytes, offset, count);
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }

    private void failIfAbandoned() throws IOException {
      if (isAbandoned) {
        throw abandoned();
      }
    }
  }
}
