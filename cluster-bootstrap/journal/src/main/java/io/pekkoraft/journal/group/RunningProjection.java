package io.pekkoraft.journal.group;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/** A projection whose actor runs in this process. Safe to use from any thread. */
public interface RunningProjection {
  /**
   * Stops the projection, makes a change of its stored offset, and starts it again. If the handler
   * does not finish its envelope within {@code patience}, the change is made meanwhile.
   *
   * @param moves whether the change leaves the envelope behind that the projection is at
   * @return the result of the change. It never completes if the actor has stopped already
   */
  CompletionStage<Done> whileStopped(
      Supplier<CompletionStage<Done>> change, boolean moves, Duration patience);
}
