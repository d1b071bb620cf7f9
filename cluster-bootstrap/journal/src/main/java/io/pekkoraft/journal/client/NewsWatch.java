package io.pekkoraft.journal.client;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.PageQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the live queries of a process when the log has grown. However many of them wait, one read
 * is outstanding, which the group answers when it has applied the next entry. Thread-safe.
 */
final class NewsWatch {
  private static final Duration AFTER_FAILURE = Duration.ofMillis(500);

  private record Wait(long index, long epoch, CompletableFuture<Void> news) {
    boolean isOverIn(GroupEpoch present) {
      return present.seenIndex() > index || (present.number() != 0 && present.number() != epoch);
    }
  }

  private final GroupLink link;
  private final PageReader reader;
  private final Set<Wait> waits = new LinkedHashSet<>();
  private boolean isReading;

  NewsWatch(GroupLink link, PageReader reader) {
    this.link = link;
    this.reader = reader;
  }

  CompletableFuture<Void> await(long index, long epoch) {
    Wait wait = new Wait(index, epoch, new CompletableFuture<>());
    boolean starts;
    synchronized (this) {
      if (link.isClosed()) {
        return CompletableFuture.failedFuture(GroupLink.closedFailure(false));
      }
      if (wait.isOverIn(link.epoch())) {
        return CompletableFuture.completedFuture(null);
      }
      waits.add(wait);
      starts = !isReading;
      isReading = true;
    }
    var unused = wait.news.whenComplete((news, cancelled) -> forget(wait));
    if (starts) {
      round();
    }
    return wait.news;
  }

  private synchronized void forget(Wait wait) {
    waits.remove(wait);
  }

  /** Ends the waits that are over, and asks for the next entry if others remain. */
  private void round() {
    if (link.isClosed()) {
      close();
      return;
    }
    GroupEpoch epoch;
    long seen;
    List<Wait> over = new ArrayList<>();
    boolean goesOn;
    synchronized (this) {
      epoch = link.epoch();
      seen = epoch.seenIndex(); // read first: no remaining wait is for an entry before seen + 1
      for (Wait wait : waits) {
        if (wait.isOverIn(epoch)) {
          over.add(wait);
        }
      }
      over.forEach(waits::remove);
      goesOn = !waits.isEmpty();
      isReading = goesOn;
    }
    if (goesOn) {
      ReadConsistency next = ReadConsistency.notBefore(seen + 1);
      long soon = link.deadlineAfter(AFTER_FAILURE);
      var unused =
          reader
              .read(epoch, PageQuery.LastStamp::new, next, FieldInput::getByte)
              .whenComplete(
                  (page, failure) -> afterRead(failure != null && link.nanosUntil(soon) > 0));
    }
    over.forEach(wait -> wait.news.complete(null));
  }

  /** In a quiet journal the read times out, and the next one has to follow without a gap. */
  private void afterRead(boolean hasFailedQuickly) {
    if (hasFailedQuickly) {
      link.after(AFTER_FAILURE, this::round, this::close);
    } else {
      link.execute(this::round);
    }
  }

  void close() {
    link.close();
    List<Wait> open;
    synchronized (this) {
      open = new ArrayList<>(waits);
    }
    open.forEach(wait -> wait.news.completeExceptionally(GroupLink.closedFailure(false)));
  }
}
