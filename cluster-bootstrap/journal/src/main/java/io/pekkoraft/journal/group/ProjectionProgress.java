package io.pekkoraft.journal.group;

import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether one projection gets on. Safe to use from any thread. */
public final class ProjectionProgress {

  /** A single failure with its restart, or a slow envelope, is no problem yet. */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  /** A projection that gets no envelope for so long after its restart has recovered too. */
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  /** A projection that catches up gets its next envelope sooner than this. */
  private static final long CAUGHT_UP_NANOS = Duration.ofSeconds(2).toNanos();

  private final TimeAndChance time;

  /** The envelope that the handler has, has failed at, or has finished last. */
  private @Nullable Supplier<EnvelopePlace> envelope;

  /** The revision of the stored offset from which the projection has come to its envelope. */
  private long revision;

  private boolean isUnfinished;
  private boolean isRunning;
  private long finishedNanos;
  private @Nullable Throwable cause;
  private @Nullable Long stalledSinceNanos;
  private @Nullable Long idleSinceNanos;

  private long failures;
  private CompletableFuture<Void> runsEnded = CompletableFuture.allOf();

  ProjectionProgress(TimeAndChance time) {
    this.time = time;
  }

  /** A run has begun. It may outlive its actor, because a handler cannot be interrupted. */
  public synchronized void runsUntil(CompletionStage<?> ended) {
    runsEnded = CompletableFuture.allOf(runsEnded, ended.toCompletableFuture());
  }

  /** Completes when all runs that have begun so far have stopped their handlers. */
  synchronized CompletableFuture<Void> whenRunsEnded() {
    return runsEnded.copy();
  }

  public synchronized void started() {
    isRunning = true;
    idleSinceNanos = time.monotonicNanos();
  }

  /** A run begins at this revision of the stored offset. */
  public synchronized void loaded(long stored) {
    if (!comesFrom(stored)) {
      envelope = null;
      isUnfinished = false;
    }
    revision = stored;
  }

  /** This revision was stored by the projection itself, or has not changed its offset. */
  public synchronized void saved(long stored) {
    if (comesFrom(stored - 1)) {
      revision = stored;
    }
  }

  /** Whether all envelopes between this revision's offset and the present one were handled. */
  public synchronized boolean comesFrom(long stored) {
    return revision == stored;
  }

  /** The handler is given an envelope, or the source cannot read it. */
  public synchronized void reached(Supplier<EnvelopePlace> next) {
    busy();
    envelope = next;
    isUnfinished = true;
  }

  private void busy() {
    forgetIfIdle();
    idleSinceNanos = null;
    if (stalledSinceNanos == null) {
      stalledSinceNanos = time.monotonicNanos();
    }
  }

  /** The projection is paused or has stopped. An envelope that it has failed at can be skipped. */
  public synchronized void halted() {
    isRunning = false;
    stalledSinceNanos = null;
    idleSinceNanos = null;
  }

  /** The projection has left its place, because it was stopped or given another offset. */
  public synchronized void forget() {
    clear();
    envelope = null;
  }

  /** The handler has finished an envelope. */
  public synchronized void clear() {
    isUnfinished = false;
    finishedNanos = time.monotonicNanos();
    cause = null;
    stalledSinceNanos = null;
  }

  public synchronized void failed(Throwable thrown) {
    busy();
    cause = thrown;

    failures++;
  }

  private void forgetIfIdle() {
    if (idleSinceNanos != null && time.monotonicNanos() - idleSinceNanos >= IDLE_NANOS) {
      forget();
    }
  }

  /** Returns what the projection has failed with, unless it has advanced since. */
  public synchronized Optional<Throwable> failure() {
    forgetIfIdle();
    return Optional.ofNullable(cause);
  }

  /** Whether it has failed at its present envelope, or has not advanced for long. */
  public synchronized boolean isStuck() {
    return (failure().isPresent() && isUnfinished) || stalled().compareTo(STUCK_AFTER) >= 0;
  }

  public synchronized Optional<EnvelopePlace> stuckAt() {
    return isStuck() && isUnfinished
        ? Optional.ofNullable(envelope).map(Supplier::get)
        : Optional.empty();
  }

  /** Returns the age of the envelope that the projection is at; empty if that is unknown. */
  public synchronized Optional<Duration> lag() {
    if (!getsEnvelopes()) {
      return Optional.empty();
    }
    long idleNanos = isUnfinished ? 0 : time.monotonicNanos() - finishedNanos;
    if (envelope == null || idleNanos >= CAUGHT_UP_NANOS) {
      return Optional.of(Duration.ZERO);
    }
    long createdMillis = envelope.get().createdMillis();
    long handledMillis = time.timeOfDayMicros() / 1000 - idleNanos / 1_000_000;
    return createdMillis <= 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.max(0, handledMillis - createdMillis)));
  }

  /**
   * Like {@link #lag}, but empty only if the projection gets no envelopes. An envelope without a
   * creation time is at least as old as the time that was spent on it.
   */
  synchronized Optional<Duration> leastLag() {
    return getsEnvelopes() ? Optional.of(lag().orElseGet(this::stalled)) : Optional.empty();
  }

  private boolean getsEnvelopes() {
    return isRunning && (failure().isEmpty() || isUnfinished);
  }

  synchronized long failures() {
    return failures;
  }

  synchronized Duration stalled() {
    forgetIfIdle();
    return stalledSinceNanos == null
        ? Duration.ZERO
        : Duration.ofNanos(time.monotonicNanos() - stalledSinceNanos);
  }

  /**
   * Continues a sentence about the projection; empty unless it is stuck. It names no entity,
   * because every status page shows it.
   */
  synchronized String trouble() {
    Duration stalled = stalled();
    return stalled.compareTo(STUCK_AFTER) < 0
        ? ""
        : "has not advanced for %d s: %s (see raft journal projections)"
            .formatted(
                stalled.toSeconds(),
                cause == null
                    ? "its handler has not answered"
                    : "it has failed with " + cause.getClass().getName());
  }
}
