package io.pekkoraft.replicated;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.layout.SharedCommands;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a handle, and lets those that arrive together share a log entry.
 * Thread-safe.
 *
 * <p>While few commands are pending, each is sent at once. Beyond that, a command is left to a task
 * that sends all that have arrived when it runs. So no command waits for a timer or for an earlier
 * answer, and the entries grow as the processors get busy.
 */
final class CommandSender {
  /** With fewer pending commands, the task would cost more time than it saves. */
  static final int SHARES_FROM = 8;

  /**
   * The limit for the commands of one entry together with the replies that they are likely to get.
   */
  static final int MAX_BYTES = 128 << 10;

  /** How long commands go alone after the group has refused to take an entry apart. */
  static final Duration PAUSE = Duration.ofSeconds(10);

  /** An entry has the deadline of its first command, so later ones end up to this much early. */
  private static final long DEADLINE_SLACK_NANOS = 2_000_000;

  private final PatientClient client;
  private final ClientScheduler scheduler;
  private final RequestTracer tracer;
  private final AtomicInteger pending = new AtomicInteger();

  /** The largest reply to each class of commands. A class goes alone until its first reply. */
  private final Map<Class<?>, Integer> replyBytes = new ConcurrentHashMap<>();

  private volatile long pausedUntilNanos;

  // Guarded by this.
  private List<Waiting> gathered = new ArrayList<>();
  private long gatheredBytes;
  private boolean isTaskDue;

  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  private record Waiting(
      byte[] command, Duration timeout, long endNanos, CompletableFuture<Outcome> outcome) {}

  CommandSender(PatientClient client, ClientScheduler scheduler, RequestTracer tracer) {
    this.client = client;
    this.scheduler = scheduler;
    this.tracer = tracer;
    this.pausedUntilNanos = scheduler.monotonicNanos();
  }

  CompletionStage<Outcome> send(Class<?> type, byte[] command, Duration timeout) {
    Outcome refusal = client.admit();
    if (refusal != null) {
      return CompletableFuture.completedFuture(refusal);
    }
    boolean isBusy = pending.incrementAndGet() > SHARES_FROM;
    // A traced command has spans of its own, and other commands must not be sent in its context.
    CompletionStage<Outcome> sent =
        tracer.isTraced()
            ? client.proposeAdmitted(command, timeout)
            : sendInOrder(command, timeout, isBusy ? replyBytes.get(type) : null);
    return sent.whenComplete((outcome, failure) -> ended(type, outcome));
  }

  /**
   * @param likelyReplyBytes null if the command goes alone
   */
  private CompletionStage<Outcome> sendInOrder(
      byte[] command, Duration timeout, @Nullable Integer likelyReplyBytes) {
    long bytes = likelyReplyBytes == null ? MAX_BYTES : (long) command.length + likelyReplyBytes;
    long nowNanos = scheduler.monotonicNanos();
    if (2 * bytes > MAX_BYTES || nowNanos - pausedUntilNanos < 0) {
      flush();
      return client.proposeAdmitted(command, timeout);
    }
    long endNanos = nowNanos + RequestQueue.bounded(timeout).toNanos();
    Waiting waiting = new Waiting(command, timeout, endNanos, new CompletableFuture<>());
    CompletionStage<Outcome> handed = scheduler.handOver(waiting.outcome());
    if (gather(waiting, bytes)) {
      scheduler.execute(this::runTask);
    }
    return handed;
  }

  /** Returns whether the caller has to start the task. */
  private synchronized boolean gather(Waiting waiting, long bytes) {
    if (!gathered.isEmpty() && !fits(waiting, bytes)) {
      flush();
    }
    gathered.add(waiting);
    gatheredBytes += bytes;
    return claimTask();
  }

  private synchronized boolean claimTask() {
    boolean wasDue = isTaskDue;
    isTaskDue = true;
    return !wasDue;
  }

  private boolean fits(Waiting waiting, long bytes) {
    long laterNanos = waiting.endNanos() - gathered.getFirst().endNanos();
    return gathered.size() < SharedCommands.MAX_COMMANDS
        && gatheredBytes + bytes <= MAX_BYTES
        && Math.abs(laterNanos) <= DEADLINE_SLACK_NANOS;
  }

  private synchronized void runTask() {
    isTaskDue = false;
    flush();
  }

  /** Sends the gathered commands. It keeps the lock, so that no later command overtakes them. */
  synchronized void flush() {
    List<Waiting> all = gathered;
    if (all.isEmpty()) {
      return;
    }
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    if (all.size() == 1) {
      sendAlone(all.getFirst());
      return;
    }
    List<byte[]> commands = new ArrayList<>(all.size());
    long endNanos = all.getFirst().endNanos();
    for (Waiting one : all) {
      commands.add(one.command());
      endNanos = one.endNanos() - endNanos < 0 ? one.endNanos() : endNanos;
    }
    propose(all, SharedLayout.commands(commands), endNanos);
  }

  private void sendAlone(Waiting waiting) {
    propose(List.of(waiting), waiting.command(), waiting.endNanos());
  }

  private void propose(List<Waiting> all, byte[] bytes, long endNanos) {
    var unused =
        client
            .proposeAdmitted(bytes, Duration.ofNanos(endNanos - scheduler.monotonicNanos()))
            .thenAccept(outcome -> answered(all, outcome))
            .exceptionally(failure -> {
              all.forEach(one -> one.outcome().completeExceptionally(failure));
              return null;
            });
  }

  private void answered(List<Waiting> all, Outcome outcome) {
    if (all.size() > 1 && isSharingRefused(outcome)) {
      pausedUntilNanos = scheduler.monotonicNanos() + PAUSE.toNanos();
      all.forEach(this::sendAlone);
      return;
    }
    if (outcome instanceof Outcome.Committed committed) {
      List<byte[]> replies = SharedLayout.repliesIn(committed.result());
      if (replies.size() == all.size()) {
        deliver(all, committed.index(), replies);
        return;
      }
    }
    for (Waiting one : all) {
      one.outcome()
          .complete(
              outcome instanceof Outcome.TimedOut ? new Outcome.TimedOut(one.timeout()) : outcome);
    }
  }

  /** Queues the task behind the callbacks, so that the commands which they send go together. */
  private void deliver(List<Waiting> all, long index, List<byte[]> replies) {
    boolean startsTask = claimTask();
    for (int i = 0; i < all.size(); i++) {
      all.get(i).outcome().complete(new Outcome.Committed(index, replies.get(i)));
    }
    if (startsTask) {
      scheduler.execute(this::runTask);
    }
  }

  /** Returns whether none of the commands was applied, although each might be if it went alone. */
  private static boolean isSharingRefused(Outcome outcome) {
    return outcome instanceof Outcome.TooLarge
        || (outcome instanceof Outcome.Committed done && ReplyLayout.isNotDone(done.result()));
  }

  private void ended(Class<?> type, @Nullable Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed
        && committed.result().length > replyBytes.getOrDefault(type, -1)) {
      replyBytes.merge(type, committed.result().length, Math::max);
    }
    pending.decrementAndGet();
    client.release();
  }
}
