package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends queries, and repeats each until it is answered or its deadline has passed. */
final class PageReader {
  private final GroupLink link;
  private final Map<Reason, Long> failures = new ConcurrentHashMap<>();

  PageReader(GroupLink link) {
    this.link = link;
  }

  long failures(Reason reason) {
    return failures.getOrDefault(reason, 0L);
  }

  <T> CompletableFuture<JournalPage<T>> read(
      Supplier<PageQuery> query, ReadConsistency consistency, Function<FieldInput, T> item) {
    return read(link.epoch(), query, consistency, item);
  }

  /**
   * Reads a page. If the given epoch has ended, a read that requires a minimum log index fails,
   * because indexes are valid only within one epoch. Any other read is retried in the new epoch.
   */
  <T> CompletableFuture<JournalPage<T>> read(
      GroupEpoch epoch,
      Supplier<PageQuery> query,
      ReadConsistency consistency,
      Function<FieldInput, T> item) {
    byte[] bytes;
    try {
      bytes = query.get().encode();
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          new JournalRequestException(
              Reason.INVALID, false, "The query is not valid: " + e.getMessage() + "."));
    }
    return new Read<>(bytes, consistency, item).begin(epoch);
  }

  private final class Read<T> {
    private final byte[] query;
    private final ReadConsistency consistency;
    private final Function<FieldInput, T> item;
    private final long deadline = link.newDeadline();
    private final CompletableFuture<JournalPage<T>> page = new CompletableFuture<>();

    Read(byte[] query, ReadConsistency consistency, Function<FieldInput, T> item) {
      this.query = query;
      this.consistency = consistency;
      this.item = item;
    }

    CompletableFuture<JournalPage<T>> begin(GroupEpoch epoch) {
      attempt(epoch);
      return page;
    }

    private void attempt(GroupEpoch epoch) {
      if (link.isClosed()) {
        closed();
        return;
      }
      var unused =
          CompletableFuture.completedFuture(link.route())
              .thenCompose(route ->
                  route.readIn(epoch.binding(), query, consistency, link.attemptTimeout(deadline)))
              .thenAccept(outcome -> settle(epoch, outcome))
              .exceptionally(e -> {
                fail(Reason.INVALID, "The journal's answer could not be read: " + e);
                return null;
              });
    }

    private void settle(GroupEpoch epoch, ReadOutcome outcome) {
      if (outcome instanceof ReadOutcome.Answered answered) {
        epoch.saw(answered.index());
        page.complete(
            JournalPage.decode(answered.answer(), item, answered.index(), epoch.number()));
        return;
      }
      Outcome why = ((ReadOutcome.Refused) outcome).why();
      Cause cause = why.cause();
      if (cause == Cause.OTHER_EPOCH) {
        link.leave(epoch);
        if (consistency instanceof ReadConsistency.NotBefore) {
          fail(Reason.EPOCH_CHANGED, "The journal was recovered, restored or formed again.");
        } else {
          attempt(link.epoch());
        }
      } else if (cause == Cause.CLOSED) {
        closed();
      } else if (!GroupLink.retries(cause)) {
        fail(Reason.UNAVAILABLE, "The journal refused a read: " + why + ".");
      } else if (link.nanosUntil(deadline) <= GroupLink.RETRY_AFTER.toNanos()) {
        fail(Reason.UNAVAILABLE, link.noAnswer(why));
      } else if (cause == Cause.TIMED_OUT) {
        link.execute(() -> attempt(epoch));
      } else {
        link.after(GroupLink.RETRY_AFTER, () -> attempt(epoch), this::closed);
      }
    }

    private void closed() {
      page.completeExceptionally(GroupLink.closedFailure(false));
    }

    private void fail(Reason reason, String message) {
      failures.merge(reason, 1L, Long::sum);
      page.completeExceptionally(new JournalRequestException(reason, false, message));
    }
  }
}
