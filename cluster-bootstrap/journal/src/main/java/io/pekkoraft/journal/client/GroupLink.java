package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.client.RetryPolicy;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The epoch, request counter and clocks that a client's reads and writes share. */
final class GroupLink {
  /** The pause before a request is sent again. */
  static final Duration RETRY_AFTER = Duration.ofMillis(50);

  /** A request that has had no answer for this long may be lost, and is sent again. */
  private static final Duration ATTEMPT = Duration.ofSeconds(5);

  private final EpochRoute group;
  private final TimeAndChance time;
  private final ClientScheduler scheduler;
  private final Duration timeout;
  private final SeenClock seen;
  private final AtomicLong count = new AtomicLong();
  private volatile GroupEpoch epoch;
  private volatile boolean closed;
  private volatile Runnable onEpochEnd = () -> {};

  GroupLink(
      EpochRoute group,
      TimeAndChance time,
      ClientScheduler scheduler,
      Duration timeout,
      SeenClock seen) {
    this.seen = seen;
    this.group = group;
    this.time = time;
    this.scheduler = scheduler;
    this.timeout = timeout;
    this.epoch = new GroupEpoch(0, 0);
  }

  long nextCount() {
    return count.incrementAndGet();
  }

  GroupEpoch epoch() {
    return epoch;
  }

  EpochRoute route() {
    return group;
  }

  /** Switches to the route's current epoch, unless the given epoch was already replaced. */
  synchronized void leave(GroupEpoch over) {
    if (over.equals(epoch)) {
      epoch = new GroupEpoch(group.epoch(), nextCount());
      onEpochEnd.run();
    }
  }

  void onEpochEnd(Runnable listener) {
    onEpochEnd = listener;
  }

  /**
   * Returns whether to retry a request after this refusal. The decision relies on two facts: all
   * journal requests are idempotent, and the route can send a retry to another member.
   */
  static boolean retries(Cause cause) {
    return RetryPolicy.IDEMPOTENT.retries(cause, true);
  }

  SeenClock seen() {
    return seen;
  }

  long timeOfDayMicros() {
    return time.timeOfDayMicros();
  }

  /** Returns the deadline of a request that begins now. */
  long newDeadline() {
    return deadlineAfter(timeout);
  }

  long deadlineAfter(Duration duration) {
    return time.monotonicNanos() + duration.toNanos();
  }

  long nanosUntil(long deadline) {
    return deadline - time.monotonicNanos();
  }

  Duration attemptTimeout(long deadline) {
    long longest = Math.min(ATTEMPT.toNanos(), timeout.toNanos() / 2); // leaves time for a retry
    return Duration.ofNanos(Math.min(nanosUntil(deadline), longest));
  }

  /** Runs {@code task} after a delay, or {@code ended} if the actor system ends first. */
  void after(Duration delay, Runnable task, Runnable ended) {
    var unused = scheduler.sleep(delay).thenAccept(slept -> (slept ? task : ended).run());
  }

  /** Runs a task asynchronously, so that a chain of immediate answers cannot overflow the stack. */
  void execute(Runnable task) {
    scheduler.execute(task);
  }

  /** See {@link ClientScheduler#handOver}. */
  <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    return scheduler.handOver(stage);
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
  }

  String noAnswer(@Nullable Outcome last) {
    return "The journal did not answer within %d ms%s. Check that a majority of its members runs%s."
        .formatted(
            timeout.toMillis(),
            last == null ? "" : " (" + last + ")",
            group.epoch() == 0 ? ", and has the same " + Partitioning.SETTING : "");
  }

  static JournalRequestException closedFailure(boolean mayBeDone) {
    return new JournalRequestException(
        JournalRequestException.Reason.CLOSED, mayBeDone, "The journal's client was closed.");
  }
}
