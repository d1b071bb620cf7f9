package io.pekkoraft.bench;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Runs a {@link Load} by sending each caller's next request from the callback of its last one.
 * Comparisons use this, because the thread of a {@link ClosedLoop} would slow down a library that
 * answers on its own thread.
 */
final class CallbackLoop {
  private final Supplier<CompletionStage<?>> request;
  private final long endNanos;
  private final CountDownLatch callers;
  private final Histogram latency = new ConcurrentHistogram(3);
  private final AtomicLong failures = new AtomicLong();

  private CallbackLoop(Supplier<CompletionStage<?>> request, Load load) {
    this.request = request;
    this.endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(load.millis());
    this.callers = new CountDownLatch(load.outstanding());
  }

  /**
   * @param request sends one request, whose stage fails unless it is confirmed
   */
  static LoadResult run(Supplier<CompletionStage<?>> request, Load load)
      throws InterruptedException {
    long start = System.nanoTime();
    CallbackLoop loop = new CallbackLoop(request, load);
    for (int i = 0; i < load.outstanding(); i++) {
      loop.send();
    }
    if (!loop.callers.await(load.millis() + 60_000, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException("a request was not answered within a minute");
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return LoadResult.of(loop.latency.getTotalCount(), loop.failures.get(), seconds, loop.latency);
  }

  private void send() {
    long sentNanos = System.nanoTime();
    if (sentNanos - endNanos >= 0) {
      callers.countDown();
      return;
    }

    var unused =
        request
            .get()
            .whenComplete((reply, failure) -> {
              if (failure == null) {
                latency.recordValue(System.nanoTime() - sentNanos);
                send();
              } else {
                if (failures.incrementAndGet() == 1) {
                  System.err.println("a request was refused: " + failure);
                }
                callers.countDown();
              }
            });
  }
}
