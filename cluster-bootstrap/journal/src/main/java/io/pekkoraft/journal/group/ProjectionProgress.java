package io.pekkoraft.journal.group;

import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks the progress and the failures of one projection. Thread-safe. */
public final class ProjectionProgress {

  /**
   * A projection counts as stuck after this long without progress. The time is long enough to
   * tolerate a single restart or a slow envelope.
   */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  /**
   * A projection that was restarted after a failure counts as recovered if it receives no envelope
   * for this long.
   */
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  /** A projection counts as caught up if it receives no further envelope for this long. */
  private static final long CAUGHT_UP_NANOS = Duration.ofSeconds(2).toNanos();

  private final TimeAndChance time;

  /** The latest envelope, which may be in progress, failed or finished. */
  private @Nullable Supplier<EnvelopePosition> envelope;

  /**
   * The revision of the stored offset on which the current progress is based. The offset has
   * revisions because it is stored as a durable state.
   */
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

  /**
   * Registers one run of the projection, which lasts until {@code ended} completes. A run may
   * outlive its actor, because a handler cannot be interrupted.
   */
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

  /** Records that a run starts from this revision of the stored offset. */
  public synchronized void loaded(long stored) {
    if (!comesFrom(stored)) {
      envelope = null;
      isUnfinished = false;
    }
    revision = stored;
  }

  /**
   * Records a new revision of the stored offset. Call it only if the projection itself wrote that
   * revision, or if the revision has the same offset as the previous one.
   */
  public synchronized void saved(long stored) {
    if (comesFrom(stored - 1)) {
      revision = stored;
    }
  }

  /**
   * Returns whether the current progress is based on the given revision of the stored offset. If
   * so, all envelopes between that offset and the latest envelope were handled.
   */
  public synchronized boolean comesFrom(long stored) {
    return revision == stored;
  }

  /** Records an envelope that is passed to the handler, or that the source cannot read. */
  public synchronized void reached(Supplier<EnvelopePosition> next) {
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

  /** Records a pause or a stop. A failed envelope can still be skipped afterwards. */
  public synchronized void halted() {
    isRunning = false;
    stalledSinceNanos = null;
    idleSinceNanos = null;
  }

  /** Forgets the latest envelope, because the projection was stopped or given another offset. */
  public synchronized void forget() {
    clear();
    envelope = null;
  }

  /** Records that the handler has finished an envelope. */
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

  /** Returns the latest failure, unless the projection has advanced since. */
  public synchronized Optional<Throwable> failure() {
    forgetIfIdle();
    return Optional.ofNullable(cause);
  }

  public synchronized boolean isStuck() {
    return (failure().isPresent() && isUnfinished) || stalled().compareTo(STUCK_AFTER) >= 0;
  }

  public synchronized Optional<EnvelopePosition> stuckAt() {
    return isStuck() && isUnfinished
        ? Optional.ofNullable(envelope).map(Supplier::get)
        : Optional.empty();
  }

  /** Returns the age of the current envelope; empty if the age is unknown. */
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
   * Like {@link #lag}, but if the envelope has no creation time, returns the time spent on the
   * envelope so far, which is a lower bound of its age. Empty only if the projection cannot receive
   * envelopes.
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
   * Returns why the projection is stuck, or an empty string if it is not. The text is meant to
   * follow the projection's name. It appears on every status page, so it contains no entity id.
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
