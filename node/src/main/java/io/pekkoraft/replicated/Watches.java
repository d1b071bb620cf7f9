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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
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

  private static final Outcome ENDED =
      new Outcome.Rejected("the actor system has ended", Outcome.Cause.CLOSED);

  private final PatientClient client;
  private final ClientScheduler scheduler;
  private final ChangeSignal signal;
  private final Set<Watch> open = new LinkedHashSet<>();

  /** The watches that wait for a place to read. */
  private final Queue<Watch> queued = new ArrayDeque<>();

  private int reading;
  private boolean isStarting;

  /** When the queued watches were last told that a read has failed. */
  private long toldNanos;

  Watches(PatientClient client, ClientScheduler scheduler) {
    this.client = client;
    this.scheduler = scheduler;
    this.signal = new ChangeSignal(client, scheduler);
    this.toldNanos = scheduler.monotonicNanos();
  }

  /**
   * Returns a watch, which the caller must {@linkplain Watch#end end}.
   *
   * @param patience how long the watch goes on while the group does not answer
   */
  synchronized Watch open(byte[] query, Duration patience) {
    Watch watch = new Watch(query, RequestQueue.bounded(patience));
    open.add(watch);
    return watch;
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
    long begunNanos = scheduler.monotonicNanos();
    long halfNanos = watch.patience.toNanos() / 2;
    scheduler.completeAfter(
        last,
        watch.patience,
        () ->
            new ReadOutcome.Refused(
                scheduler.monotonicNanos() - begunNanos < halfNanos ? ENDED : late));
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

  /** Ends all watches. The client must be closed already, so that it refuses those that follow. */
  void close() {
    List<Watch> ending;
    synchronized (this) {
      ending = List.copyOf(open);
    }
    ending.forEach(watch -> watch.end(Refusals.HANDLE_CLOSED));
  }

  /** Starts the reads that have a place. A read may end at once, so this loop must not recurse. */
  private void startReads() {
    synchronized (this) {
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    for (Watch watch = nextReader(); watch != null; watch = nextReader()) {
      watch.read();
    }
  }

  private synchronized @Nullable Watch nextReader() {
    isStarting = reading < READS_AT_ONCE && !queued.isEmpty();
    reading += isStarting ? 1 : 0;
    return isStarting ? queued.remove() : null;
  }

  private void readEnded() {
    synchronized (this) {
      reading--;
    }
    startReads();
  }

  /** Lets the queued watches give up in time, although more patient ones have all places. */
  private void tellQueued(Outcome why) {
    long now = scheduler.monotonicNanos();
    List<Watch> told;
    synchronized (this) {
      if (now - toldNanos < ChangeSignal.RETRY_AFTER.toNanos()) {
        return;
      }
      toldNanos = now;
      told = List.copyOf(queued);
    }
    told.forEach(watch -> watch.unanswered(why, now - watch.sinceNanos));
  }

  /** One reader's watch. It does one thing at a time: it reads, pauses, or waits for the signal. */
  final class Watch implements ChangeSignal.Listener {
    private final byte[] query;
    private final Duration patience;
    private volatile CompletableFuture<ReadOutcome> next = new CompletableFuture<>();
    private volatile @Nullable Outcome ending;
    private volatile @Nullable Long answerHash;

    /** The signal's generation at the last read, with the index and the epoch of its answer. */
    private volatile ChangeSignal.Position seen = ChangeSignal.Position.NONE;

    /** Whether the next read may rely on the indexes, instead of asking a majority. */
    private volatile boolean followsSignal;

    /** When the first of the reads was queued that have failed in a row. */
    private volatile long sinceNanos;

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
        sinceNanos = scheduler.monotonicNanos();
        enqueue(false);
      } else {
        awaitChange();
      }
      return wanted;
    }

    /** Refuses the answer that is wanted now, and any later one. */
    void end(Outcome why) {
      ending = why;
      synchronized (Watches.this) {
        open.remove(this);
      }
      signal.remove(this);
      next.complete(new ReadOutcome.Refused(why));
    }

    private boolean hasEnded() {
      Outcome why = ending;
      if (why != null) {
        end(why); // again, because another thread may have ended it just before it went on
      }
      return why != null;
    }

    private void awaitChange() {
      signal.await(seen.generation(), this);
      var unused = hasEnded();
    }

    @Override
    public Duration patience() {
      return patience;
    }

    @Override
    public void changed() {
      sinceNanos = scheduler.monotonicNanos();
      enqueue(true);
    }

    @Override
    public void unanswered(Outcome why, long nanos) {
      if (nanos >= patience.toNanos() || why instanceof Outcome.Rejected) {
        end(why);
      }
    }

    private void enqueue(boolean afterSignal) {
      followsSignal = afterSignal;
      synchronized (Watches.this) {
        queued.add(this);
      }
      startReads();
    }

    /**
     * Reads a state that has all changes of the signal's present generation. Another member may
     * answer than before, so the state must also have the entry of the last answer.
     */
    private void read() {
      if (hasEnded()) {
        readEnded();
        return;
      }
      ChangeSignal.Position signalled = signal.position();
      long epoch = client.underlying().epoch();
      ReadConsistency consistency =
          followsSignal && seen.epoch() == epoch && signalled.epoch() == epoch
              ? ReadConsistency.notBefore(Math.max(seen.index(), signalled.index()))
              : ReadConsistency.linearizable();
      var unused =
          client
              .read(query, consistency, signal.timeout(patience, sinceNanos))
              .thenAccept(outcome -> {
                switch (outcome) {
                  case ReadOutcome.Answered answered -> {
                    readEnded();
                    seen =
                        new ChangeSignal.Position(signalled.generation(), answered.index(), epoch);
                    answered(answered);
                  }
                  case ReadOutcome.Refused(Outcome why) -> {
                    if (!(why instanceof Outcome.Rejected)) {
                      tellQueued(why);
                    }
                    readEnded();
                    retry(why);
                  }
                }
              });
    }

    private void answered(ReadOutcome.Answered answered) {
      Long before = answerHash;
      long hash = ChainHash.xxh64(answered.answer(), 0, answered.answer().length, 0);
      answerHash = hash;
      if (before != null && before == hash) {
        awaitChange();
      } else {
        next.complete(answered);
      }
    }

    private void retry(Outcome why) {
      unanswered(why, scheduler.monotonicNanos() - sinceNanos);
      if (!hasEnded()) {
        var unused =
            scheduler
                .sleep(ChangeSignal.RETRY_AFTER)
                .thenAccept(hasSlept -> {
                  if (hasSlept) {
                    enqueue(false);
                  } else {
                    end(ENDED);
                  }
                });
      }
    }
  }
}
