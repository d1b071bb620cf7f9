package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.Printable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects one leader among all processes that open a latch of the same name, like Curator's {@code
 * LeaderLatch}. This leader is a role in your application, and is unrelated to the leader of the
 * Raft group. Get a latch from {@link RaftStructures#latch}.
 *
 * <pre>{@code
 * LeaderLatch latch = shared.latch("reports", new LeaderLatch.Listener() {
 *   public void elected(RaftHolding leadership) { reports.start(leadership.token()); }
 *   public void lost() { reports.stop(); }
 * });
 * }</pre>
 *
 * <p>Candidates wait in a queue. A latch remains a candidate until it is closed: it joins the end
 * of the queue again after it has lost or released the leadership, and after every ten minutes of
 * waiting. So do not rely on which candidate is next. This class is thread-safe.
 */
@StableApi
@DoNotInherit
public final class LeaderLatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLatch.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration WAIT = Duration.ofMinutes(10);

  /**
   * Is notified when this process gains or loses the leadership. Its methods are called one at a
   * time, on any thread, and may block. The latch does not join the queue again before {@link
   * #lost} has returned. If {@link #elected} throws, the latch calls {@link #lost}, gives the
   * leadership up, and joins the queue again after a pause.
   */
  public interface Listener {

    /**
     * This process is now the leader, for as long as {@code leadership} is held. The listener's
     * {@link #lost} is not called until this method has returned. Work that runs inside this method
     * must therefore stop when the stage {@link RaftHolding#lost} completes. If you release {@code
     * leadership}, the next candidate becomes the leader, and this listener's {@link #lost} is not
     * called.
     */
    void elected(RaftHolding leadership);

    /**
     * This process is no longer the leader. This method is called before another process is
     * elected, unless this process is frozen or {@link #elected} is still running.
     */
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
    joinQueue();
  }

  private synchronized void joinQueue() {
    if (isClosed || structures.holdings().isClosed()) {
      return;
    }
    candidacy = lock.acquire(WAIT).toCompletableFuture();
    var unused =
        candidacy.thenAcceptAsync(
            result -> {
              if (result instanceof TypedOutcome.Answered<RaftHolding> done) {
                CompletableFuture<Done> listenerHasReturned = new CompletableFuture<>();
                done.answer().useUntil(listenerHasReturned);
                elected(done.answer());
                listenerHasReturned.complete(Done.done());
              } else if (((TypedOutcome.Unanswered<?>) result).why().cause() != Cause.CLOSED) {
                structures.schedule(PAUSE, this::joinQueue);
              }
            },
            structures.callbacks());
  }

  private void elected(RaftHolding won) {
    synchronized (this) {
      if (isClosed || !won.isHeld()) {
        won.abandon();
        joinQueue();
        return;
      }
      leadership = won;
    }
    if (tell("elected", () -> listener.elected(won))) {
      won.whenReleased(() -> structures.schedule(PAUSE, this::joinQueue));
      var unused =
          won.lost()
              .thenRun(() -> {
                tell("lost", listener::lost);
                joinQueue();
              });
    } else {
      resign(won);
    }
  }

  /**
   * Gives up the leadership. The listener may have started work, so it is notified before the lock
   * is released.
   */
  private void resign(RaftHolding won) {
    won.lose();
    structures.schedule(structures.timeToLive(), won::abandon); // in case the listener blocks
    tell("lost", listener::lost);
    won.abandon();
    structures.schedule(PAUSE, this::joinQueue);
  }

  /** Returns false if the listener threw. */
  private boolean tell(String method, Runnable call) {
    return UserCode.runInStage(
        call,
        thrown -> {
          ApplicationErrors.report("the listener of a latch threw", thrown);
          LOG.error(
              "The listener of the latch '{}' threw in {}(). This process does not lead, and"
                  + " stands for election again.",
              Printable.of(lock.name()),
              method,
              thrown);
        });
  }

  /** Returns whether this process is certainly the only leader at this instant. */
  public synchronized boolean isLeader() {
    return leadership != null && leadership.isHeld();
  }

  /**
   * Asks who the leader is.
   *
   * @return a list with one string that identifies the leader, or an empty list if there is no
   *     leader. The string consists of the address of the leader's actor system and a number
   */
  public CompletionStage<TypedOutcome<List<String>>> leader() {
    return lock.owners();
  }

  /** Like {@link #leader()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<List<String>>> leader(Duration timeout) {
    return lock.owners(timeout);
  }

  /** Gives up the leadership, or leaves the queue. {@link Listener#lost} is not called. */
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
