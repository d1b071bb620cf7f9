package io.pekkoraft.replicated;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The watched queries of one handle. A watch asks its query again after each {@link ChangeSignal},
 * but only while its reader wants an answer. So nothing queues up for a slow reader. Thread-safe.
 */
final class Watches {
  /** The limit on the reads of all watches, which leaves room for the handle's other requests. */
  private static final int READS_AT_ONCE = 64;

  private final PatientClient client;
  private final ClientScheduler scheduler;
  private final ChangeSignal signal;
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private int reading;
  private boolean isStarting;
  private volatile boolean isClosed;

  Watches(PatientClient client, ClientScheduler scheduler) {
    this.client = client;
    this.scheduler = scheduler;
    this.signal = new ChangeSignal(client, scheduler);
  }

  /**
   * @param patience how long the watch goes on while the group does not answer
   */
  Watch open(byte[] query, Duration patience) {
    return new Watch(query, RequestQueue.bounded(patience));
  }

  /**
   * Returns the first outcome that passes the test, or {@code TimedOut}. The stage fails if the
   * test throws, which it must do for a refusal.
   */
  CompletionStage<ReadOutcome> until(
      byte[] query, Predicate<ReadOutcome> isLast, Duration timeout) {
    Watch watch = open(query, timeout);
    CompletableFuture<ReadOutcome> last = new CompletableFuture<>();
    Outcome late = new Outcome.TimedOut(timeout);
    scheduler.completeAfter(last, watch.patience, () -> new ReadOutcome.Refused(late));
    var unused = last.whenComplete((outcome, thrown) -> watch.end(late));
    test(watch, isLast, last);
    return scheduler.handOver(last);
  }

  private static void test(
      Watch watch, Predicate<ReadOutcome> isLast, CompletableFuture<ReadOutcome> last) {
    var unused =
        watch
            .next()
            .thenAccept(outcome -> {
              if (last.isDone() || isLast.test(outcome)) {
                last.complete(outcome);
              } else {
                test(watch, isLast, last);
              }
            })
            .exceptionally(thrown -> {
              last.completeExceptionally(thrown);
              return null;
            });
  }

  /** Ends all watches. The client must be closed already, so that it refuses their reads. */
  void close() {
    isClosed = true;
    signal.tell(Refusals.HANDLE_CLOSED, Long.MAX_VALUE);
  }

  /** Starts the reads that have a place. A read may end at once, so this loop must not recurse. */
  private void startReads() {
    synchronized (this) {
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    for (Runnable read = nextRead(); read != null; read = nextRead()) {
      read.run();
    }
  }

  private synchronized @Nullable Runnable nextRead() {
    isStarting = reading < READS_AT_ONCE && !queued.isEmpty();
    reading += isStarting ? 1 : 0;
    return isStarting ? queued.remove() : null;
  }

  private void inTurn(Runnable read) {
    synchronized (this) {
      queued.add(read);
    }
    startReads();
  }

  private void readEnded() {
    synchronized (this) {
      reading--;
    }
    startReads();
  }

  /** One reader's watch. It does one thing at a time: it reads, pauses, or waits for the signal. */
  final class Watch implements ChangeSignal.Listener {
    private final byte[] query;
    private final Duration patience;
    private volatile CompletableFuture<ReadOutcome> next = new CompletableFuture<>();
    private volatile @Nullable Outcome ending;
    private volatile @Nullable Long answerHash;
    private volatile long generation;
    private volatile long index;
    private volatile long epoch;

    private Watch(byte[] query, Duration patience) {
      this.query = query;
      this.patience = patience;
    }

    /**
     * Returns the first answer, and after that the next one that differs. A refusal ends the watch.
     * Call this only when the previous stage has completed.
     */
    CompletionStage<ReadOutcome> next() {
      CompletableFuture<ReadOutcome> wanted = new CompletableFuture<>();
      next = wanted;
      if (answerHash == null) {
        read(ReadConsistency.linearizable(), scheduler.monotonicNanos());
      } else {
        awaitChange();
      }
      return wanted;
    }

    /** Refuses the answer that is wanted now, and any later one. */
    void end(Outcome why) {
      ending = why;
      next.complete(new ReadOutcome.Refused(why));
      signal.remove(this);
    }

    private void awaitChange() {
      signal.await(generation, this);
      Outcome why = isClosed ? Refusals.HANDLE_CLOSED : ending;
      if (why != null) { // another thread may have ended the watch before it was registered
        end(why);
      }
    }

    @Override
    public Duration patience() {
      return patience;
    }

    @Override
    public void changed(long changedIndex) {
      // Another member may answer, so the index keeps the watch from going back in time.
      read(
          epoch == client.underlying().epoch()
              ? ReadConsistency.notBefore(Math.max(index, changedIndex))
              : ReadConsistency.linearizable(),
          scheduler.monotonicNanos());
    }

    @Override
    public void unanswered(Outcome why, long nanos) {
      if (nanos >= patience.toNanos() || why instanceof Outcome.Rejected) {
        end(why);
      }
    }

    private void read(ReadConsistency consistency, long sinceNanos) {
      inTurn(() -> {
        if (next.isDone()) {
          readEnded();
          return;
        }
        generation = signal.generation();
        epoch = client.underlying().epoch();
        var unused =
            client
                .read(query, consistency, signal.timeout(patience, sinceNanos))
                .thenAccept(outcome -> {
                  readEnded();
                  ended(outcome, sinceNanos);
                });
      });
    }

    private void ended(ReadOutcome outcome, long sinceNanos) {
      if (outcome instanceof ReadOutcome.Refused refused) {
        unanswered(
            refused.why(), isClosed ? Long.MAX_VALUE : scheduler.monotonicNanos() - sinceNanos);
        retry(refused.why(), sinceNanos);
      } else if (outcome instanceof ReadOutcome.Answered(long at, byte[] answer)) {
        Long before = answerHash;
        long hash = ChainHash.xxh64(answer, 0, answer.length, 0);
        index = at;
        answerHash = hash;
        if (before != null && before == hash) {
          awaitChange();
        } else {
          next.complete(outcome);
        }
      }
    }

    private void retry(Outcome why, long sinceNanos) {
      if (!next.isDone()) {
        var unused =
            scheduler
                .sleep(ChangeSignal.RETRY_AFTER)
                .thenAccept(hasSlept -> {
                  if (hasSlept) {
                    read(ReadConsistency.linearizable(), sinceNanos);
                  } else {
                    end(why);
                  }
                });
      }
    }
  }
}
