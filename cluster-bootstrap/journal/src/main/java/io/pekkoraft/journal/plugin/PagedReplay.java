package io.pekkoraft.journal.plugin;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replays an entity's events page by page, so that other requests are served in between. Pekko sets
 * no deadline for a replay, so the client's timeout applies to each page. The next page is read
 * while the entity handles the current one, so at most two pages are in memory.
 *
 * <p>Events that were deleted before the recovery are skipped. But the replay fails if events that
 * it needs are deleted during the recovery, because the entity would otherwise recover a wrong
 * state.
 *
 * <p>A recovery loads the snapshot first, and then makes this process the only writer of the
 * persistence id. Between these two steps, another instance of the entity can still delete events.
 * Becoming the writer before the snapshot is loaded would prevent that, but would cost a second log
 * entry for each recovery.
 */
final class PagedReplay {
  private static final int PAGE_EVENTS = 1000;

  /**
   * Keeps a replay from delivering events faster than its entity handles them. One thread at a time
   * calls it.
   */
  interface Pace {
    Pace UNLIMITED =
        new Pace() {
          @Override
          public void endPage() {}

          @Override
          public CompletableFuture<?> nextEvent() {
            return CompletableFuture.completedFuture(null);
          }
        };

    /** Called when a page has been delivered and another one follows. */
    void endPage();

    /** Completes when the next event may be delivered. */
    CompletableFuture<?> nextEvent();
  }

  private final JournalClient client;
  private final Executor executor;
  private final String id;
  private final long to;
  private final long epoch;
  private final @Nullable SnapshotCriteria snapshots;
  private final Function<EntityEvent, CompletableFuture<?>> receiver;
  private final Pace pace;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * @param executor runs the receiver
   * @param to the last sequence number to replay. It must not exceed the highest one that the
   *     journal has reported to this client for the id, so that no page needs the leader
   * @param snapshots the criteria with which the recovery loaded its snapshot, or null if unknown
   * @param receiver handles each event, and gets the next one only when its returned future has
   *     completed
   */
  PagedReplay(
      JournalClient client,
      Executor executor,
      String id,
      long to,
      @Nullable SnapshotCriteria snapshots,
      Function<EntityEvent, CompletableFuture<?>> receiver,
      Pace pace) {
    this.client = client;
    this.executor = executor;
    this.id = id;
    this.to = to;
    this.epoch = client.epoch();
    this.snapshots = snapshots;
    this.receiver = receiver;
    this.pace = pace;
  }

  /** Replays at most {@code max} events. The stage fails if the receiver does. */
  CompletionStage<Void> start(long from, long max) {
    read(Math.max(1, from), max, true);
    return done;
  }

  private void read(long from, long max, boolean isFirst) {
    if (max <= 0 || from > to) {
      done.complete(null);
      return;
    }
    if (!isFirst) {
      pace.endPage();
    }
    after(
        client
            .eventsOf(id, from, to, (int) Math.min(max, PAGE_EVENTS), client.seenSoFar())
            .thenCompose(page -> check(page, from, isFirst).thenApply(sound -> page)),
        page -> deliver(page, 0, max));
  }

  private <T> void after(CompletionStage<T> stage, Consumer<T> next) {
    var unused =
        stage
            .thenAcceptAsync(next, executor)
            .exceptionally(failure -> {
              done.completeExceptionally(failure);
              return null;
            });
  }

  private CompletionStage<Void> check(JournalPage<StampedEvent> page, long from, boolean isFirst) {
    if (page.last() < to || epoch != page.epoch()) {
      throw restoredDuringRecovery(id);
    }
    boolean isComplete =
        !page.items().isEmpty() && page.items().get(0).event().sequenceNr() == from;
    if (!isComplete && !isFirst) {
      throw overtaken(); // event number "from" was deleted after the previous page was read
    }
    if (isComplete || snapshots == null) {
      return CompletableFuture.completedFuture(null);
    }
    // Pekko loads the snapshot before this process becomes the writer of the id. In between, the
    // previous writer may have saved a newer snapshot and deleted the events that the snapshot
    // covers.
    return client
        .loadSnapshot(id, snapshots.notBelow(from))
        .thenAccept(newer -> {
          if (newer.isPresent()) {
            throw overtaken();
          }
        });
  }

  static JournalRequestException restoredDuringRecovery(String id) {
    return new JournalRequestException(
        Reason.EPOCH_CHANGED,
        false,
        "The journal was recovered or restored while the entity '%s' was starting. Restart the entity."
            .formatted(id));
  }

  private JournalRequestException overtaken() {
    return new JournalRequestException(
        Reason.CONFLICT,
        false,
        "Another instance of '"
            + id
            + "' has deleted events while this one recovered. Start the entity again.");
  }

  private void deliver(JournalPage<StampedEvent> page, int first, long max) {
    for (int i = first; i < page.items().size(); i++) {
      EntityEvent event = page.items().get(i).event();
      CompletableFuture<?> due = pace.nextEvent();
      CompletableFuture<?> received =
          due.isDone()
              ? receiver.apply(event)
              : due.thenComposeAsync(now -> receiver.apply(event), executor);
      if (!received.isDone() || received.isCompletedExceptionally()) {
        int next = i + 1;
        after(received, ended -> deliver(page, next, max));
        return;
      }
    }
    read(page.next(), page.atEnd() ? 0 : max - page.items().size(), false);
  }
}
