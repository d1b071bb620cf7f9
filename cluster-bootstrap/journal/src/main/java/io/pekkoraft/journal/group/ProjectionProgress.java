package io.pekkoraft.journal.group;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Whether one projection gets on. Safe to use from any thread. */
public final class ProjectionProgress {

  /** A single failure with its restart, or a slow envelope, is no problem yet. */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  /** A projection that gets no envelope for so long after its restart has recovered too. */
  private static final long IDLE_NANOS = Duration.ofMinutes(1).toNanos();

  private final LongSupplier monotonicNanos;
  private @Nullable Long stalledSinceNanos;
  private @Nullable Long idleSinceNanos;
  private String lastFailure = "";
  private long failures;

  ProjectionProgress(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  public synchronized void started() {
    idleSinceNanos = monotonicNanos.getAsLong();
  }

  /** The handler is given an envelope. */
  public synchronized void busy() {
    forgetIfIdle();
    idleSinceNanos = null;
    if (stalledSinceNanos == null) {
      stalledSinceNanos = monotonicNanos.getAsLong();
    }
  }

  /** The handler has finished an envelope, or the projection was stopped. */
  public synchronized void clear() {
    stalledSinceNanos = null;
    lastFailure = "";
  }

  public synchronized void failed(String description) {
    busy();
    lastFailure = description;
    failures++;
  }

  private void forgetIfIdle() {
    if (idleSinceNanos != null && monotonicNanos.getAsLong() - idleSinceNanos >= IDLE_NANOS) {
      clear();
    }
  }

  synchronized long failures() {
    return failures;
  }

  synchronized Duration stalled() {
    forgetIfIdle();
    return stalledSinceNanos == null
        ? Duration.ZERO
        : Duration.ofNanos(monotonicNanos.getAsLong() - stalledSinceNanos);
  }

  /** Continues a sentence about the projection; empty unless it is stuck. */
  synchronized String trouble() {
    Duration stalled = stalled();
    return stalled.compareTo(STUCK_AFTER) < 0
        ? ""
        : "has not advanced for %d s: %s"
            .formatted(
                stalled.toSeconds(),
                lastFailure.isEmpty() ? "its handler has not answered" : lastFailure);
  }
}
