package io.pekkoraft.structures;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.UserCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands for election until it is closed, and again after a leadership that was lost or released.
 * Made by {@link RaftStructures#latch}. Candidates lead in the order of their arrival.
 */
@DoNotInherit
public final class LeaderLatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLatch.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration WAIT = Duration.ofMinutes(10);

  /**
   * Told by any thread, one call after the other. A call that blocks delays only this listener's
   * next one, and the latch does not stand again before {@link #lost} has returned. If {@link
   * #elected} throws, the leadership is given up: {@link #lost} is called, and the latch stands
   * again after a pause.
   */
  @ApiMayChange
  public interface Listener {

    /**
     * This process leads, as long as {@code leadership} is held. {@link #lost} is not called before
     * this method has returned, so work that is done in it has to stop at {@link RaftHolding#lost}.
     * Releasing {@code leadership} lets the next candidate lead, without a call of {@link #lost}.
     */
    void elected(RaftHolding leadership);

    /** It leads no more: before another one can, if this process is given a processor then. */
    void lost();
  }

  private final RaftStructures structures;
  private final RaftLock lock;
  private final Listener listener;
  private @Nullable RaftHolding leadership;
  private @Nullable CompletableFuture<TypedOutcome<RaftHolding>> candidacy;
  private boolean isClosed;

  LeaderLatch(RaftStructures structures, RaftLock lock, Listener listener) {
    this.structures = structures;
    this.lock = lock;
    this.listener = listener;
    stand();
  }

  private synchronized void stand() {
    if (isClosed || structures.isClosed()) {
      return;
    }
    candidacy = lock.acquire(WAIT).toCompletableFuture();
    var unused =
        candidacy.thenAcceptAsync(
            result -> {
              if (result instanceof TypedOutcome.Answered<RaftHolding> done) {
                elected(done.answer());
              } else {
                structures.schedule(PAUSE, this::stand);
              }
            },
            structures.callbacks());
  }

  private void elected(RaftHolding won) {
    synchronized (this) {
      if (isClosed) {
        won.abandon();
        return;
      }
      leadership = won;
    }
    if (tell("elected", () -> listener.elected(won))) {
      won.whenReleased(() -> structures.schedule(PAUSE, this::stand));
      var unused =
          won.lost()
              .thenRun(
                  () -> {
                    tell("lost", listener::lost);
                    stand();
                  });
    } else {
      resign(won);
    }
  }

  /** The listener may have begun some work, so it is told before another process can lead. */
  private void resign(RaftHolding won) {
    won.lose();
    structures.schedule(structures.timeToLive(), won::abandon); // in case the listener blocks
    tell("lost", listener::lost);
    won.abandon();
    structures.schedule(PAUSE, this::stand);
  }

  /** Returns false if the listener threw. */
  private boolean tell(String method, Runnable call) {
    return UserCode.runInStage(
        call,
        thrown ->
            LOG.error(
                "The listener of the latch '{}' threw in {}(). This process does not lead, and"
                    + " stands for election again.",
                lock.name(),
                method,
                thrown));
  }

  /** True if this process leads, and nobody else, at this instant. */
  public synchronized boolean isLeader() {
    return leadership != null && leadership.isHeld();
  }

  /** The address of the leader's actor system, and a number; empty if there is none. */
  public CompletionStage<TypedOutcome<List<String>>> leader(Duration timeout) {
    return lock.owners(timeout);
  }

  /**
   * Gives the leadership back, or leaves the queue for it, without telling {@link Listener#lost}.
   */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (leadership != null) {
      leadership.abandon();
    }
    if (candidacy != null) {
      candidacy.cancel(false);
    }
  }
}
