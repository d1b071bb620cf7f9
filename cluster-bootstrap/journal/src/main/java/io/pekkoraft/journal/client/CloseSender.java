package io.pekkoraft.journal.client;

import io.pekkoraft.journal.protocol.JournalOperation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the {@link JournalOperation.Close} operations that advance a partition's clock for the
 * queries of this process. Calls of {@link #close} are combined, so that at most one operation is
 * in flight and at most one is sent every 20 ms. Thread-safe.
 *
 * <p>A query that merges partitions may emit an event only when it is certain that no partition can
 * still store an event with an earlier timestamp. Advancing the clocks guarantees that, without
 * relying on synchronized system clocks.
 */
final class CloseSender {
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private record Round(long micros, CompletableFuture<Void> done) {}

  private final GroupLink link;
  private final ChangeSender sender;

  /**
   * The latest request that was sent. It is cleared when it has been answered and {@link #INTERVAL}
   * has passed.
   */
  private @Nullable Round sent;

  private @Nullable Round waiting;

  CloseSender(GroupLink link, ChangeSender sender) {
    this.link = link;
    this.sender = sender;
  }

  /**
   * Advances the partition's clock to the given time. Cancelling the result does not affect other
   * callers.
   */
  CompletableFuture<Void> close(long micros) {
    Round round = new Round(micros, new CompletableFuture<>());
    synchronized (this) {
      if (sent != null && micros <= sent.micros) {
        return sent.done.copy();
      } else if (sent != null) {
        waiting =
            waiting == null ? round : new Round(Math.max(micros, waiting.micros), waiting.done);
        return waiting.done.copy();
      }
      sent = round;
    }
    send(round);
    return round.done.copy();
  }

  private void send(Round round) {
    long dueNanos = link.deadlineAfter(INTERVAL);
    ChangeSender.Steps close = (count, micros) -> new JournalOperation.Close(micros);
    var unused =
        sender
            .submit(PendingChange.Kind.CLOCK, JournalOperation.Close.NO_ID, round.micros, 0, close)
            .whenComplete((none, failure) -> {
              if (failure == null) {
                round.done.complete(null);
              } else {
                round.done.completeExceptionally(failure);
              }
              Duration rest = Duration.ofNanos(Math.max(1, link.nanosUntil(dueNanos)));
              link.after(rest, this::sendWaiting, this::sendWaiting);
            });
  }

  private void sendWaiting() {
    Round next;
    synchronized (this) {
      next = waiting;
      sent = next;
      waiting = null;
    }
    if (next != null) {
      send(next);
    }
  }
}
