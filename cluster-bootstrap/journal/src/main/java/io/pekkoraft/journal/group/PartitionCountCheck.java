package io.pekkoraft.journal.group;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.protocol.Partitioning;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the configured partition count has changed since the journal's first start. The
 * count is part of the group names, so a node with a wrong count looks for groups that do not
 * exist. Those groups cannot form: formation needs all listed nodes, and a node with journal data
 * refuses to start with a wrong count.
 */
final class PartitionCountCheck {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionCountCheck.class);

  /**
   * If the journal is not found within this time, the other processes are asked for their group
   * names, which show their partition count.
   */
  private static final Duration ASK_AFTER = Duration.ofSeconds(10);

  private PartitionCountCheck() {}

  /**
   * @throws OperatorException if a group in the data directory has a different partition count
   */
  static void requireSame(Partitioning configured, List<String> heldGroups) {
    OptionalInt stored = configured.otherCountIn(heldGroups);
    if (stored.isPresent()) {
      throw OperatorException.configuration(
          difference(configured, "in this data directory", stored.getAsInt()));
    }
  }

  /**
   * Returns a stage that completes like {@code ready}. If {@code ready} fails and another process
   * has a different partition count, the returned stage fails with a message that gives both
   * counts.
   */
  static CompletionStage<Done> explain(
      ActorSystem<?> system,
      Partitioning configured,
      JournalPartition any,
      CompletionStage<Done> ready,
      Duration timeout) {
    if (any.group().epoch() != 0 || timeout.isNegative()) {
      return ready;
    }
    AtomicReference<@Nullable String> found = new AtomicReference<>();
    BiConsumer<String, List<String>> compare =
        (address, groups) ->
            configured
                .otherCountIn(groups)
                .ifPresent(count -> {
                  if (found.compareAndSet(null, difference(configured, "at " + address, count))) {
                    LOG.error("{}", found.get());
                  }
                });
    ClientScheduler.of(system)
        .schedule(
            Collections.min(List.of(timeout.dividedBy(2), ASK_AFTER)),
            () -> {
              if (any.group().epoch() == 0) {
                any.remoteView().askForGroups(compare);
              }
            });
    return ready.exceptionallyCompose(failure -> {
      String difference = found.get();
      return CompletableFuture.failedFuture(
          difference == null ? failure : OperatorException.configuration(difference));
    });
  }

  private static String difference(Partitioning configured, String where, int count) {
    return "%s is %d, but the journal '%s' %s has %d. Configure the journal's original partition count on all nodes. To change it, export the journal and import it into a new one."
        .formatted(Partitioning.SETTING, configured.count(), configured.journal(), where, count);
  }
}
