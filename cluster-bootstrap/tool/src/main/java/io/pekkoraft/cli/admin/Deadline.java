package io.pekkoraft.cli.admin;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A moment on the monotonic clock. */
public record Deadline(long nanos) {
  private static final Duration PAUSE = Duration.ofMillis(200);

  public static Deadline in(Duration duration) {
    return new Deadline(System.nanoTime()).plus(duration);
  }

  public Deadline plus(Duration duration) {
    return new Deadline(nanos + duration.toNanos());
  }

  /** Returns the remaining time, or zero if the deadline has passed. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
  }

  public boolean hasPassed() {
    return left().isZero();
  }

  /** Sleeps briefly before a retry, and returns whether any time remains. */
  public boolean pause() {
    sleep(Math.min(PAUSE.toNanos(), left().toNanos()));
    return !hasPassed();
  }

  private static void sleep(long duration) {
    try {
      TimeUnit.NANOSECONDS.sleep(duration);
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    }
  }

  /** Takes the next element, or returns null if none arrives before the deadline. */
  public <T> @Nullable T poll(BlockingQueue<T> queue) {
    try {
      return queue.poll(left().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    }
  }
}
