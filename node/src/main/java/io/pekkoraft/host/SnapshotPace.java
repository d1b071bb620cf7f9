package io.pekkoraft.host;

import io.pekkoraft.api.CapturedState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Throttles the writing of a member's snapshots to the {@link SnapshotBudget}, and aborts the
 * writing when the member stops.
 */
final class SnapshotPace {
  /** The number of bytes reserved from the budget at a time. */
  static final int STEP = 128 * 1024;

  private final SnapshotBudget budget;
  private final LongSupplier monotonicNanos;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicLong writtenBytes = new AtomicLong();

  SnapshotPace(SnapshotBudget budget, LongSupplier monotonicNanos) {
    this.budget = budget;
    this.monotonicNanos = monotonicNanos;
  }

  CapturedState paced(CapturedState captured) {
    return new CapturedState() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        captured.writeTo(new PacedStream(out));
      }

      @Override
      public void close() {
        captured.close();
      }
    };
  }

  /**
   * Returns a throttled stream that discards its bytes. Work that only reads files can throttle
   * itself by copying the bytes to this stream.
   */
  OutputStream meter() {
    return new PacedStream(OutputStream.nullOutputStream());
  }

  /** Makes further writing fail. Thread-safe. */
  void stop() {
    stopped.countDown();
    budget.memberStops();
  }

  /** Called when the snapshot writer's actor has stopped. */
  void writerEnded() {
    budget.writerEnded();
  }

  /** Returns the approximate number of bytes written so far. Thread-safe. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  private final class PacedStream extends OutputStream {
    private final OutputStream out;
    private int left = STEP;

    /**
     * The time at which the last throttling wait ended. The stream keeps this time, because the
     * virtual clock of a test does not advance during the wait.
     */
    private long waitedUntilNanos = monotonicNanos.getAsLong();

    PacedStream(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int one) throws IOException {
      out.write(one);
      written(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      for (int done = 0; done < count; ) {
        int piece = Math.min(count - done, left);
        out.write(bytes, offset + done, piece);
        done += piece;
        written(piece);
      }
    }

    private void written(int count) throws IOException {
      left -= count;
      if (left == 0) {
        left = STEP;
        writtenBytes.addAndGet(STEP);
        throttle();
      }
    }

    private void throttle() throws IOException {
      long shown = monotonicNanos.getAsLong();
      long now = waitedUntilNanos - shown > 0 ? waitedUntilNanos : shown;
      long waitNanos = budget.toWrite(STEP, now);
      waitedUntilNanos = now + waitNanos;
      try {
        if (stopped.await(waitNanos, TimeUnit.NANOSECONDS)) {
          throw new IOException("the member is stopping");
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the writer of a snapshot was interrupted");
      }
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }
  }
}
