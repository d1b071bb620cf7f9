package io.pekkoraft.journal.client;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.protocol.PartitionCondition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/** Waits for a partition to reach a condition. The result is false if the time is over first. */
public final class ConditionWait {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final ClientScheduler scheduler;
  private final JournalClient partition;
  private final Predicate<List<PartitionCondition>> isReached;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  private ConditionWait(
      ActorSystem<?> system,
      JournalClient partition,
      Predicate<List<PartitionCondition>> isReached) {
    this.scheduler = ClientScheduler.of(system);
    this.partition = partition;
    this.isReached = isReached;
  }

  /** A large deletion is confirmed before its keys are removed. */
  public static CompletionStage<Boolean> forRemovals(
      ActorSystem<?> system, JournalClient partition, Duration timeout) {
    return new ConditionWait(
            system, partition, all -> all.stream().noneMatch(PartitionCondition::isRemoving))
        .look(timeout);
  }

  /** A new partition is ready a moment before it changes to version 2 of its state machine. */
  public static CompletionStage<Boolean> forVersion2(
      ActorSystem<?> system, JournalClient partition, Duration timeout) {
    return new ConditionWait(system, partition, all -> !all.isEmpty()).look(timeout);
  }

  private CompletionStage<Boolean> look(Duration left) {
    var unused =
        partition
            .condition()
            .whenComplete(
                (page, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (isReached.test(page.items())) {
                    result.complete(true);
                  } else if (left.isNegative()
                      || !scheduler.schedule(PAUSE, () -> look(left.minus(PAUSE)))) {
                    result.complete(false);
                  }
                });
    return result;
  }
}
