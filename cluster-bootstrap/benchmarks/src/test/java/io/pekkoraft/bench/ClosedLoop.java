package io.pekkoraft.bench;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Load} on the calling thread. It keeps a fixed number of requests outstanding, by
 * sending a new one whenever one is answered.
 */
final class ClosedLoop {
  static final Duration KEYS_KEPT = Duration.ofMinutes(10);
  private static final long PAUSE_AFTER_FAILURE_NANOS = 1_000_000;

  private final Function<byte[], CompletionStage<?>> request;
  private final Load load;
  private final byte[] command;
  private final Semaphore free;
  private final Histogram latency = new ConcurrentHistogram(3);
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  private ClosedLoop(Function<byte[], CompletionStage<?>> request, Load load) {
    this.request = request;
    this.load = load;
    this.command = new byte[load.payloadBytes()];
    this.free = new Semaphore(load.outstanding());
    new Random(1).nextBytes(command);
  }

  /**
   * Runs the load up to its time or write limit, and waits for the outstanding replies.
   *
   * @param request sends one request with the given payload
   */
  static LoadResult run(Function<byte[], CompletionStage<?>> request, Load load)
      throws InterruptedException {
    return new ClosedLoop(request, load).run();
  }

  private LoadResult run() throws InterruptedException {
    long start = System.nanoTime();
    long end = start + TimeUnit.MILLISECONDS.toNanos(load.millis());
    long proposed = 0;
    long failuresSeen = 0;
    while (proposed - failures.get() < load.writes()) {
      if (!free.tryAcquire() && !free.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        break;
      }
      long now = System.nanoTime();
      if (now - end >= 0 || (load.kind() == Load.Kind.KEYED_WRITES && failures.get() > 0)) {
        free.release();
        break;
      }
      if (failures.get() > failuresSeen) {
        failuresSeen = failures.get();
        Waiting.letPass(Duration.ofNanos(PAUSE_AFTER_FAILURE_NANOS));
      }
      var unused =
          request
              .apply(command)
              .whenComplete((answer, failure) -> ended(now, failure == null ? answer : failure));
      proposed++;
    }
    if (!free.tryAcquire(load.outstanding(), 1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("a request was not answered within a minute");
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return LoadResult.of(writes.get(), failures.get(), seconds, latency);
  }

  private void ended(long startNanos, @Nullable Object outcome) {
    if (isSuccess(outcome)) {
      latency.recordValue(System.nanoTime() - startNanos);
      writes.incrementAndGet();
    } else if (failures.incrementAndGet() == 1) {
      System.err.println("a request was refused: " + outcome);
    }
    free.release();
  }

  private static boolean isSuccess(@Nullable Object outcome) {
    if (outcome instanceof Outcome.Committed || outcome instanceof ReadOutcome.Answered) {
      return true;
    }
    return !(outcome instanceof Outcome
        || outcome instanceof ReadOutcome
        || outcome instanceof Throwable);
  }
}
