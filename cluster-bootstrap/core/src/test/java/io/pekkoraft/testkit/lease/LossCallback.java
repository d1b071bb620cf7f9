package io.pekkoraft.testkit.lease;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/** The lease-lost callback of one acquisition. It counts its calls, and detects premature ones. */
final class LossCallback implements Consumer<Optional<Throwable>> {
  private static final long STAGE_KNOWN_WITHIN_SECONDS = 2;

  private final CompletableFuture<CompletionStage<Boolean>> acquisition = new CompletableFuture<>();
  private final Thread acquirer = Thread.currentThread();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger callsBeforeAcquisition = new AtomicInteger();

  /** Acquires the lease with this callback. */
  CompletableFuture<Boolean> acquire(Lease lease) {
    CompletionStage<Boolean> stage = lease.acquire(this);
    acquisition.complete(stage);
    return stage.toCompletableFuture();
  }

  int calls() {
    return calls.get();
  }

  /** Returns how often this callback was called before the acquisition had succeeded. */
  int callsBeforeAcquisition() {
    return callsBeforeAcquisition.get();
  }

  @Override
  public void accept(Optional<Throwable> cause) {
    if (!isAcquired()) {
      callsBeforeAcquisition.incrementAndGet();
    }
    calls.incrementAndGet();
  }

  /**
   * Returns whether the acquisition has succeeded. If the callback runs on another thread, this
   * method first waits for {@code acquire} to return its {@code CompletionStage}, because the
   * acquiring thread may just be slow. The method inspects the very stage that the lease has
   * returned, because a stage derived from it may complete only after the callback has run.
   */
  private boolean isAcquired() {
    boolean inside = Thread.currentThread() == acquirer && !acquisition.isDone();
    try {
      return !inside
          && acquisition
              .get(STAGE_KNOWN_WITHIN_SECONDS, TimeUnit.SECONDS)
              .toCompletableFuture()
              .getNow(false);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      return false;
    } catch (RuntimeException failedAcquisition) {
      return false;
    }
  }
}
