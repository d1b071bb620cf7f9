package io.pekkoraft.journal.group;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/** A projection whose actor runs in this process. Safe to use from any thread. */
public interface RunningProjection {
  /**
   * Stops the projection, changes its stored offset, and restarts it. If the handler does not
   * finish its envelope within {@code patience}, the change is made without waiting further.
   *
   * @param moves whether the change moves the projection away from its current envelope
   * @return a stage with the result of the change. It never completes if the projection's actor has
   *     already stopped
   */
  CompletionStage<Done> whileStopped(
      Supplier<CompletionStage<Done>> change, boolean moves, Duration patience);
}
