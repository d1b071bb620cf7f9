package io.pekkoraft.host;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.annotation.InternalApi;

/**
 * Lets many groups take turns at one kind of work, such as elections. If all groups began that work
 * at once, they would overload the process. Each would then time out and try again, possibly
 * forever.
 *
 * <p>Groups get their turns in order and in batches. The pause after a batch grows with the
 * queueing delay of the worker threads, because a fixed rate that suits a warm JVM would overload a
 * cold one. Thread-safe.
 */
@InternalApi
public final class Pacer {
  /** Pacing begins once more than this number of members have been added to the pacer. */
  static final int FEW_MEMBERS = 32;

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  /** The pause after a batch is the shortest pause plus this multiple of the queueing delay. */
  private static final int PAUSE_PER_WAIT = 4;

  private final int batch;
  private final LongSupplier clock;
  private final BiConsumer<Duration, Runnable> scheduler;
  private final Executor threads;
  private final Set<Turn> waiting = new LinkedHashSet<>();
  private long members;
  private boolean isPacing;

  /**
   * @param scheduler runs a task after a pause, on its own thread
   * @param threads the threads that do the paced work
   */
  Pacer(int batch, LongSupplier clock, BiConsumer<Duration, Runnable> scheduler, Executor threads) {
    this.batch = batch;
    this.clock = clock;
    this.scheduler = scheduler;
    this.threads = threads;
  }

  /**
   * Adds a member.
   *
   * @param tryAgain tells the member's actor to call {@link Turn#take} again
   */
  public synchronized Turn newTurn(Runnable tryAgain) {
    members++;
    return new Turn(tryAgain);
  }

  /** One member's place in the queue. */
  public final class Turn {
    private final Runnable tryAgain;
    private boolean isGiven;

    private Turn(Runnable tryAgain) {
      this.tryAgain = tryAgain;
    }

    /**
     * Returns true if the member may do its work now. Otherwise the member is queued, and its
     * {@code tryAgain} callback runs when its turn has come. A member that is already waiting keeps
     * its place in the queue.
     */
    public boolean take() {
      synchronized (Pacer.this) {
        if (isGiven || !isOneOfMany()) {
          isGiven = false;
          return true;
        }
        if (isPacing) {
          waiting.add(this);
          return false;
        }
        isPacing = true;
        pause(0);
        return true;
      }
    }

    boolean isOneOfMany() {
      synchronized (Pacer.this) {
        return members > FEW_MEMBERS;
      }
    }

    /**
     * Leaves the queue. If the member was already told to try again, that message still arrives.
     */
    public void cancel() {
      synchronized (Pacer.this) {
        waiting.remove(this);
        isGiven = false;
      }
    }
  }

  private void pause(long waitedNanos) {
    long nanos = SHORTEST_PAUSE.toNanos() + PAUSE_PER_WAIT * waitedNanos;
    scheduler.accept(Duration.ofNanos(Math.min(nanos, LONGEST_PAUSE.toNanos())), this::endPause);
  }

  private void endPause() {
    long queuedNanos = clock.getAsLong();
    threads.execute(
        () -> nextBatch(clock.getAsLong() - queuedNanos).forEach(turn -> turn.tryAgain.run()));
  }

  private synchronized List<Turn> nextBatch(long waitedNanos) {
    List<Turn> turns = waiting.stream().limit(batch).toList();
    for (Turn turn : turns) {
      waiting.remove(turn);
      turn.isGiven = true;
    }
    isPacing = !turns.isEmpty();
    if (isPacing) {
      pause(waitedNanos);
    }
    return turns;
  }
}
