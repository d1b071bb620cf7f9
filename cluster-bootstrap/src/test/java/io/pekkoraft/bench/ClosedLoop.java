package io.pekkoraft.bench;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Puts a {@link Load} on a member: one thread of its own proposes, as many as may be unanswered,
 * and the next one whenever one is answered.
 */
final class ClosedLoop {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  static final Duration KEYS_KEPT = Duration.ofMinutes(10);
  private static final long PAUSE_AFTER_FAILURE_NANOS = 1_000_000;

  private final RaftGroup member;
  private final @Nullable ReplicatedRef<Long> typed;
  private final RoundTrips roundTrips;
  private final Load load;
  private final byte[] command;
  private final Semaphore free;
  private final LatencyHistogram latency = new LatencyHistogram();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  private ClosedLoop(
      RaftGroup member, @Nullable ReplicatedRef<Long> typed, RoundTrips roundTrips, Load load) {
    this.member = member;
    this.typed = typed;
    this.roundTrips = roundTrips;
    this.load = load;
    this.command = new byte[load.payloadBytes()];
    this.free = new Semaphore(load.outstanding());
    new Random(1).nextBytes(command);
  }

  /**
   * Returns when the time is over, or the writes are done, and everything is answered.
   *
   * @param typed takes the writes, if the member runs the {@link TypedCounter}
   */
  static LoadResult run(
      RaftGroup member, @Nullable ReplicatedRef<Long> typed, RoundTrips roundTrips, Load load)
      throws InterruptedException {
    return new ClosedLoop(member, typed, roundTrips, load).run();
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
      if (now - end >= 0 || (load.what() == Load.What.KEYED_WRITES && failures.get() > 0)) {
        free.release();
        break;
      }
      if (failures.get() > failuresSeen) {
        failuresSeen = failures.get();
        Waiting.letPass(Duration.ofNanos(PAUSE_AFTER_FAILURE_NANOS));
      }
      switch (load.what()) {
        case WRITES -> propose(now);
        case KEYED_WRITES -> proposeOnce(now);
        case READS ->
            read(now, member.read(command, ReadConsistency.linearizable(), REQUEST_TIMEOUT));
        case ROUND_TRIPS -> read(now, roundTrips.ask());
      }
      proposed++;
    }
    free.acquire(load.outstanding());
    double seconds = (System.nanoTime() - start) / 1e9;
    return LoadResult.of(writes.get(), failures.get(), seconds, latency);
  }

  private void read(long startNanos, CompletionStage<ReadOutcome> answer) {
    var unused =
        answer.whenComplete(
            (outcome, failure) ->
                ended(startNanos, outcome instanceof ReadOutcome.Answered, outcome));
  }

  private void ended(long startNanos, boolean done, @Nullable Object outcome) {
    if (done) {
      latency.record(System.nanoTime() - startNanos);
      writes.incrementAndGet();
    } else if (failures.incrementAndGet() == 1) {
      System.err.println("a request was refused: " + outcome);
    }
    free.release();
  }

  private void proposeOnce(long startNanos) {
    var unused =
        member
            .proposeOnce(UUID.randomUUID().toString(), KEYS_KEPT, command, REQUEST_TIMEOUT)
            .whenComplete(
                (outcome, impossible) ->
                    ended(startNanos, outcome instanceof Outcome.Committed, outcome));
  }

  private void propose(long startNanos) {
    if (typed != null) {
      var unused =
          typed
              .ask(new TypedCounter.Count(command))
              .whenComplete((count, failure) -> ended(startNanos, failure == null, failure));
      return;
    }
    var unused =
        member
            .propose(command, REQUEST_TIMEOUT)
            .whenComplete(
                (outcome, impossible) ->
                    ended(startNanos, outcome instanceof Outcome.Committed, outcome));
  }
}
