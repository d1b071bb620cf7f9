package io.pekkoraft.client;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Flow control for a remote client: limits the requests in flight. A refusal pauses the client and
 * halves the window, and answers widen it again.
 */
final class SendWindow {
  private static final long MAX_BYTES = 4L << 20;
  private static final int MIN_WIDTH = 16;
  private static final int ANSWERS_TO_GROW = 4;

  private final int maxWidth;
  private final LongSupplier clock;
  private final Consumer<Duration> resumeAfter;
  private int width;
  private int requests;
  private long bytes;
  private int answers;
  private boolean isPaused;
  private long pausedUntilNanos;

  /**
   * @param resumeAfter starts or restarts the timer that calls {@link #resume}
   */
  SendWindow(int maxWidth, LongSupplier clock, Consumer<Duration> resumeAfter) {
    this.maxWidth = maxWidth;
    this.width = maxWidth;
    this.clock = clock;
    this.resumeAfter = resumeAfter;
  }

  boolean hasRoom() {
    return !isPaused && requests < width && bytes < MAX_BYTES;
  }

  boolean isEmpty() {
    return requests == 0;
  }

  void add(SentRequest sent) {
    requests++;
    bytes += sent.bytes;
  }

  void remove(SentRequest sent) {
    requests--;
    bytes -= sent.bytes;
  }

  /** Records that a member has served a request. */
  void served() {
    if (width < maxWidth && ++answers % ANSWERS_TO_GROW == 0) {
      width++;
    }
  }

  /** Pauses sending after a member has temporarily refused a request. */
  void refused(Duration pause) {
    long now = clock.getAsLong();
    if (!isPaused) {
      isPaused = true;
      width = Math.max(MIN_WIDTH, requests / 2);
      pausedUntilNanos = now;
    }
    if (now + pause.toNanos() > pausedUntilNanos) {
      pausedUntilNanos = now + pause.toNanos();
      resumeAfter.accept(pause);
    }
  }

  void resume() {
    isPaused = false;
  }
}
