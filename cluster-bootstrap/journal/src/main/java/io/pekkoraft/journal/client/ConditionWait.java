package io.pekkoraft.journal.client;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.protocol.PartitionCondition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Polls a partition until its {@link PartitionCondition} shows the awaited state. Each wait
 * completes with true when that state is reached, or with false after the timeout.
 */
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

  /**
   * Waits until the keys of deleted events are removed from the store. A large deletion is
   * acknowledged first, and its keys are removed in the background.
   */
  public static CompletionStage<Boolean> forRemovals(
      ActorSystem<?> system, JournalClient partition, Duration timeout) {
    return new ConditionWait(
            system, partition, all -> all.stream().noneMatch(PartitionCondition::isRemoving))
        .poll(timeout);
  }

  /**
   * Waits until the partition runs version 2 of the journal's state machine. A new partition
   * switches to that version soon after it is ready.
   */
  public static CompletionStage<Boolean> forVersion2(
      ActorSystem<?> system, JournalClient partition, Duration timeout) {
    return new ConditionWait(system, partition, all -> !all.isEmpty()).poll(timeout);
  }

  private CompletionStage<Boolean> poll(Duration left) {
    var unused =
        partition
            .condition()
            .whenComplete((page, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (isReached.test(page.items())) {
                result.complete(true);
              } else if (left.isNegative()
                  || !scheduler.schedule(PAUSE, () -> poll(left.minus(PAUSE)))) {
                result.complete(false);
              }
            });
    return result;
  }
}
