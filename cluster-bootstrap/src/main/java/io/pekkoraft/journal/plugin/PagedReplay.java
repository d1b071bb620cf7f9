package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replay of an entity's events. Pekko gives a replay no deadline, so each page has the
 * client's. Other requests are served between two pages.
 */
final class PagedReplay {
  private static final int PAGE_EVENTS = 1000;

  private final JournalClient client;
  private final Executor executor;
  private final String id;
  private final long to;
  private final Consumer<EntityEvent> receiver;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * @param executor runs the receiver
   * @param to at most the highest sequence number that the journal has reported for this id
   */
  PagedReplay(
      JournalClient client, Executor executor, String id, long to, Consumer<EntityEvent> receiver) {
    this.client = client;
    this.executor = executor;
    this.id = id;
    this.to = to;
    this.receiver = receiver;
  }

  /** Replays at most {@code max} events. The stage fails with what the receiver throws. */
  CompletionStage<Void> start(long from, long max) {
    read(Math.max(1, from), max, null);
    return done;
  }

  private void read(long from, long max, @Nullable Long epoch) {
    if (max <= 0 || from > to) {
      done.complete(null);
      return;
    }
    var unused =
        client
            .eventsOf(id, from, to, (int) Math.min(max, PAGE_EVENTS), client.seenSoFar())
            .thenAcceptAsync(page -> deliver(page, max, epoch), executor)
            .exceptionally(
                failure -> {
                  done.completeExceptionally(failure);
                  return null;
                });
  }

  private void deliver(JournalPage<StampedEvent> page, long max, @Nullable Long epoch) {
    if (page.last() < to || (epoch != null && epoch != page.epoch())) {
      throw new JournalRequestException(
          Reason.EPOCH_CHANGED,
          false,
          "The journal was recovered or restored while '" + id + "' replayed its events.");
    }
    for (StampedEvent stored : page.items()) {
      receiver.accept(stored.event());
    }
    read(page.next(), page.atEnd() ? 0 : max - page.items().size(), page.epoch());
  }
}
