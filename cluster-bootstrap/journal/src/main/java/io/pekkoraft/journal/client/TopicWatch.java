package io.pekkoraft.journal.client;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.RecentWrites;
import io.pekkoraft.journal.protocol.RecentWrites.Write;
import io.pekkoraft.journal.protocol.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the live queries of a process when their {@link Topic} is written. All waiting queries
 * share one long-polling read. The partition answers this read only after it has applied a new log
 * entry. The answer lists the topics that were written since the previous answer. Thread-safe.
 *
 * <p>No write is missed: each answer starts at the log index where the previous one ended, and a
 * new waiter is first checked against the earlier answers. If the writes in some index range are
 * unknown, all waiters that may have missed such a write are woken.
 */
final class TopicWatch {
  private static final Duration AFTER_FAILURE = Duration.ofMillis(500);

  private record Wait(Topic topic, long index, long epoch, CompletableFuture<Void> news) {
    boolean hasOutlived(GroupEpoch present) {
      return present.number() != 0 && present.number() != epoch;
    }

    boolean isEndedBy(Write write) {
      return write.index() > index && topic.includes(write);
    }
  }

  private final GroupLink link;
  private final PageReader reader;
  private final Map<Long, Set<Wait>> waitsByName = new LinkedHashMap<>();

  /** The recent writes in the epoch {@code watched}, up to the log index {@code checked}. */
  private final RecentWrites known = new RecentWrites();

  private long checked;
  private GroupEpoch watched;
  private boolean isReading;

  TopicWatch(GroupLink link, PageReader reader) {
    this.link = link;
    this.reader = reader;
    this.watched = link.epoch();
  }

  CompletableFuture<Void> await(Topic topic, long index, long epoch) {
    Wait wait = new Wait(topic, index, epoch, new CompletableFuture<>());
    boolean starts;
    synchronized (this) {
      if (link.isClosed()) {
        return CompletableFuture.failedFuture(GroupLink.closedFailure(false));
      }
      GroupEpoch present = link.epoch();
      if (wait.hasOutlived(present)) {
        return CompletableFuture.completedFuture(null);
      }
      starts = !isReading;
      if (starts || watched != present) {
        watched = present;
        checked = Math.min(index, present.seenIndex());
        known.restart(checked + 1);
      }
      if (index < known.completeFrom() - 1
          || known.after(index).stream().anyMatch(wait::isEndedBy)) {
        return CompletableFuture.completedFuture(null);
      }
      waitsByName.computeIfAbsent(topic.name(), first -> new LinkedHashSet<>()).add(wait);
      isReading = true;
    }
    var unused = wait.news.whenComplete((news, cancelled) -> forget(wait));
    if (starts) {
      round();
    }
    return wait.news;
  }

  private synchronized void forget(Wait wait) {
    Set<Wait> waits = waitsByName.get(wait.topic.name());
    if (waits != null && waits.remove(wait) && waits.isEmpty()) {
      waitsByName.remove(wait.topic.name());
    }
  }

  /** Requests the next writes if any query is waiting. */
  private void round() {
    if (link.isClosed()) {
      close();
      return;
    }
    GroupEpoch epoch;
    long after;
    synchronized (this) {
      epoch = watched;
      after = checked;
      isReading = !waitsByName.isEmpty();
      if (!isReading) {
        return;
      }
    }
    long soon = link.deadlineAfter(AFTER_FAILURE);
    var unused =
        reader
            .read(
                epoch,
                () -> new PageQuery.WritesAfter(after),
                ReadConsistency.notBefore(after + 1),
                Write::read)
            .whenComplete((page, failure) -> {
              ended(epoch, page).forEach(wait -> wait.news.complete(null));
              afterRead(failure != null && link.nanosUntil(soon) > 0);
            });
  }

  /** Returns the waiters to wake after a read. The page is null if the read failed. */
  private synchronized List<Wait> ended(GroupEpoch epoch, @Nullable JournalPage<Write> page) {
    GroupEpoch present = link.epoch();
    if (epoch != present) {
      return matching(wait -> watched != present || wait.hasOutlived(present));
    } else if (page == null) {
      return List.of();
    }
    List<Wait> over = new ArrayList<>();
    long completeFrom = page.next() == 0 ? page.index() + 1 : page.next();
    if (completeFrom > checked + 1) {
      over.addAll(matching(wait -> wait.index < completeFrom - 1));
      known.restart(completeFrom);
    }
    for (Write write : page.items()) {
      if (write.index() >= completeFrom) {
        known.add(write.index(), write.name(), write.slice());
      }
      List<Wait> woken =
          waitsByName.getOrDefault(write.name(), Set.of()).stream()
              .filter(wait -> wait.isEndedBy(write))
              .toList();
      woken.forEach(this::forget); // so that later writes do not match them again
      over.addAll(woken);
    }
    checked = page.index();
    return over;
  }

  private synchronized List<Wait> matching(Predicate<Wait> condition) {
    return waitsByName.values().stream().flatMap(Set::stream).filter(condition).toList();
  }

  /**
   * Starts the next read. It is delayed only if the previous read failed quickly. A read that timed
   * out needs no delay, because timeouts are normal in an idle journal.
   */
  private void afterRead(boolean hasFailedQuickly) {
    if (hasFailedQuickly) {
      link.after(AFTER_FAILURE, this::round, this::close);
    } else {
      link.execute(this::round);
    }
  }

  void close() {
    link.close();
    matching(any -> true)
        .forEach(wait -> wait.news.completeExceptionally(GroupLink.closedFailure(false)));
  }
}
