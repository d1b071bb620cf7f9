package io.pekkoraft.transport.loop;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stack of the thread that runs the members' actors when that thread is blocked. The
 * watchdog counts checks instead of reading a clock, so a pause of the whole process is not
 * mistaken for a blocked thread.
 */
final class Watchdog {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  /** How often {@link #check} is to be called. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  /** The thread counts as blocked after this many checks without a response. */
  static final int PATIENCE = 4;

  private final Executor watched;
  private final AtomicInteger unanswered = new AtomicInteger();
  private volatile @Nullable Thread thread;

  /**
   * @param watched a single-threaded executor
   */
  Watchdog(Executor watched) {
    this.watched = watched;
    watched.execute(() -> thread = Thread.currentThread());
  }

  /** Must be called from a different thread than the watched one. */
  void check() {
    int missed = unanswered.getAndIncrement();
    Thread blocked = thread;
    if (missed == 0) {
      watched.execute(this::answer);
    } else if (missed == PATIENCE && blocked != null) {
      LOG.warn(
          "The thread {} has been blocked for {} ms, and all members of this process stand still"
              + " with it. Nothing may block in a state machine that returns true from"
              + " appliesQuickly(), or in a callback while pekko-raft.direct-completion is on. If"
              + " the stack shows no code of yours, the machine is probably overloaded. Its"
              + " stack:{}",
          blocked.getName(),
          missed * INTERVAL.toMillis(),
          Arrays.stream(blocked.getStackTrace())
              .map(frame -> "\n\tat " + frame)
              .collect(Collectors.joining()));
    }
  }

  private void answer() {
    int missed = unanswered.getAndSet(0) - 1;
    if (missed >= PATIENCE) {
      LOG.warn(
          "The thread {} runs again, after about {} ms.",
          Thread.currentThread().getName(),
          missed * INTERVAL.toMillis());
    }
  }
}
