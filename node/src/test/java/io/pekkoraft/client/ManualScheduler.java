package io.pekkoraft.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler with one timer, which the test fires. Its clock advances only when that timer is
 * fired.
 */
final class ManualScheduler implements ClientScheduler {
  private long nowNanos;
  private long dueNanos;
  private @Nullable Runnable timer;

  boolean hasTimer() {
    return timer != null;
  }

  void fireTimer() {
    Runnable due = timer;
    timer = null;
    if (due != null) {
      nowNanos = dueNanos;
      due.run();
    }
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  @Override
  public boolean schedule(Duration delay, Runnable task) {
    if (timer != null) {
      throw new IllegalStateException("there is a timer already");
    }
    timer = task;
    dueNanos = nowNanos + delay.toNanos();
    return true;
  }

  @Override
  public void execute(Runnable task) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    return stage;
  }
}
