package io.pekkoraft.journal.group;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the files of this node's stores every day, one store after the other. Old events are
 * seldom read, so corruption could otherwise go unnoticed until another replica is damaged too.
 */
final class StoreChecks {
  private static final Logger LOG = LoggerFactory.getLogger(StoreChecks.class);

  /**
   * The delay before the first check. It is long enough not to slow down startup, and short enough
   * for a process that restarts daily.
   */
  private static final Duration FIRST_AFTER = Duration.ofHours(1);

  private static final Duration EVERY = Duration.ofDays(1);

  private final List<JournalPartition> partitions;
  private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(true);

  private StoreChecks(List<JournalPartition> partitions) {
    this.partitions = partitions;
  }

  static void start(ActorSystem<?> system, List<JournalPartition> partitions) {
    StoreChecks checks = new StoreChecks(partitions);
    var unused =
        system
            .scheduler()
            .scheduleWithFixedDelay(FIRST_AFTER, EVERY, checks::begin, system.executionContext());
  }

  private void begin() {
    if (round.isDone()) {
      CompletableFuture<?> all = CompletableFuture.completedFuture(true);
      for (JournalPartition partition : partitions) {
        all = all.thenCompose(before -> check(partition));
      }
      round = all;
    }
  }

  private static CompletionStage<Boolean> check(JournalPartition partition) {
    return partition
        .verifyStore()
        .handle((done, failure) -> {
          if (failure != null) {
            LOG.warn("{}: the check of the store has failed", partition.name(), failure);
          }
          return true;
        });
  }
}
