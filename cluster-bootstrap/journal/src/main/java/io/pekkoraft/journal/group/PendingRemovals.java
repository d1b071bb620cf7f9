package io.pekkoraft.journal.group;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.PartitionCondition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;

/** A large deletion is confirmed before its keys are removed, and a purge has to wait for that. */
final class PendingRemovals {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private PendingRemovals() {}

  static CompletionStage<Void> awaitNone(
      ActorSystem<?> system, JournalClient partition, Duration timeout) {
    CompletableFuture<Void> none = new CompletableFuture<>();
    look(ClientScheduler.of(system), partition, timeout, none);
    return none;
  }

  private static void look(
      ClientScheduler scheduler,
      JournalClient partition,
      Duration left,
      CompletableFuture<Void> none) {
    var unused =
        partition
            .condition()
            .whenComplete(
                (page, failure) -> {
                  if (failure != null) {
                    none.completeExceptionally(failure);
                  } else if (page.items().stream().noneMatch(PartitionCondition::isRemoving)) {
                    none.complete(null);
                  } else if (left.isNegative()
                      || !scheduler.schedule(
                          PAUSE, () -> look(scheduler, partition, left.minus(PAUSE), none))) {
                    none.completeExceptionally(
                        new TimeoutException("deleted events are still being removed"));
                  }
                });
  }
}
