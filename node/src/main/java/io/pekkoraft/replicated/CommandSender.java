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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
  private static final int SHARES_FROM = 8;

  /** So many commands are sent without the task, so that the group works while more arrive. */
  private static final int MAX_GATHERED = 8 * SharedCommands.MAX_COMMANDS;

  /** The limit for the commands of one entry together with their likely replies. */
  static final int MAX_BYTES = 128 << 10;

  /** How long commands go alone after the group has refused to take an entry apart. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** An entry has the earliest deadline of its commands, and the others are this close to it. */
  private static final long DEADLINE_SLACK_NANOS = 2_000_000;

  private final PatientClient client;
  private final ClientScheduler scheduler;
  private final RequestTracer tracer;
  private final ReplySizes replySizes = new ReplySizes();
  private final AtomicInteger pending = new AtomicInteger();
  private volatile long pausedUntilNanos;

  // Guarded by this.
  private final List<Waiting> gathered = new ArrayList<>();
  private int dueTasks;
  private int unansweredEntries;
  private boolean isClosing;

  /**
   * @param bytes the size of the command and of its likely reply
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  private record Waiting(
      byte[] command,
      long bytes,
      Duration timeout,
      long endNanos,
      CompletableFuture<Outcome> outcome) {}

  private record Sent(List<Waiting> entry, CompletionStage<Outcome> outcome) {}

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
        tracer.isTraced() ? propose(command, timeout) : sendInOrder(type, command, timeout, isBusy);
    return sent.whenComplete((outcome, failure) -> ended(type, outcome));
  }

  private CompletionStage<Outcome> sendInOrder(
      Class<?> type, byte[] command, Duration timeout, boolean isBusy) {
    long nowNanos = scheduler.monotonicNanos();
    long bytes = (long) command.length + replySizes.of(type, nowNanos);
    if (!isBusy || 2 * bytes > MAX_BYTES || nowNanos - pausedUntilNanos < 0) {
      flush();
      return propose(command, timeout);
    }
    long endNanos = nowNanos + RequestQueue.bounded(timeout).toNanos();
    Waiting waiting = new Waiting(command, bytes, timeout, endNanos, new CompletableFuture<>());
    CompletionStage<Outcome> handed = scheduler.handOver(waiting.outcome());
    gather(waiting);
    return handed;
  }

  private void gather(Waiting waiting) {
    boolean isFull;
    boolean needsTask;
    synchronized (this) {
      gathered.add(waiting);
      isFull = gathered.size() >= MAX_GATHERED;
      needsTask = dueTasks == 0;
      dueTasks += needsTask ? 1 : 0;
    }
    if (isFull) {
      flush();
    }
    if (needsTask) {
      scheduler.execute(this::runTask);
    }
  }

  private void runTask() {
    boolean isLast;
    synchronized (this) {
      isLast = --dueTasks == 0;
    }
    if (isLast) {
      flush();
    }
  }

  /**
   * Sends the gathered commands under the lock, so that no later command overtakes them. Their
   * callbacks, which may run at once, must not run under it.
   */
  private void flush() {
    List<Sent> sent = new ArrayList<>();
    synchronized (this) {
      for (int from = 0; from < gathered.size(); ) {
        int to = endOfEntry(gathered, from);
        sent.add(propose(List.copyOf(gathered.subList(from, to))));
        from = to;
      }
      gathered.clear();
    }
    sent.forEach(this::awaitAnswer);
  }

  private static int endOfEntry(List<Waiting> all, int from) {
    int last = Math.min(all.size(), from + SharedCommands.MAX_COMMANDS);
    long bytes = 0;
    for (int at = from; at < last; at++) {
      bytes += all.get(at).bytes();
      long laterNanos = all.get(at).endNanos() - all.get(from).endNanos();
      if (bytes > MAX_BYTES || Math.abs(laterNanos) > DEADLINE_SLACK_NANOS) {
        return at;
      }
    }
    return last;
  }

  private synchronized Sent propose(List<Waiting> entry) {
    List<byte[]> commands = new ArrayList<>(entry.size());
    long nowNanos = scheduler.monotonicNanos();
    long leftNanos = Long.MAX_VALUE;
    for (Waiting one : entry) {
      commands.add(one.command());
      leftNanos = Math.min(leftNanos, one.endNanos() - nowNanos);
    }
    byte[] bytes = entry.size() == 1 ? commands.getFirst() : SharedLayout.commands(commands);
    unansweredEntries++;
    return new Sent(entry, propose(bytes, Duration.ofNanos(leftNanos)));
  }

  private CompletionStage<Outcome> propose(byte[] bytes, Duration timeout) {
    try {
      return client.proposeAdmitted(bytes, timeout);
    } catch (RuntimeException ofApplicationsClient) {
      return CompletableFuture.failedFuture(ofApplicationsClient);
    }
  }

  private void awaitAnswer(Sent sent) {
    var unused =
        sent.outcome()
            .thenAccept(outcome -> answered(sent.entry(), outcome))
            .whenComplete((done, failure) -> {
              if (failure != null) {
                sent.entry().forEach(one -> one.outcome().completeExceptionally(failure));
              }
              synchronized (this) {
                unansweredEntries--;
              }
              closeIfDone();
            });
  }

  private void answered(List<Waiting> entry, Outcome outcome) {
    if (entry.size() > 1 && isSharingRefused(outcome)) {
      pausedUntilNanos = scheduler.monotonicNanos() + PAUSE.toNanos();
      entry.forEach(one -> awaitAnswer(propose(List.of(one))));
      return;
    }
    if (outcome instanceof Outcome.Committed committed) {
      List<byte[]> replies = SharedLayout.repliesIn(committed.result());
      if (replies.size() == entry.size()) {
        deliver(entry, committed.index(), replies);
        return;
      }
    }
    for (Waiting one : entry) {
      boolean isLate = outcome instanceof Outcome.TimedOut;
      one.outcome().complete(isLate ? new Outcome.TimedOut(one.timeout()) : outcome);
    }
  }

  /** Queues a task behind the callbacks, so that the commands which they send go together. */
  private void deliver(List<Waiting> entry, long index, List<byte[]> replies) {
    synchronized (this) {
      dueTasks++;
    }
    for (int i = 0; i < entry.size(); i++) {
      entry.get(i).outcome().complete(new Outcome.Committed(index, replies.get(i)));
    }
    scheduler.execute(this::runTask);
  }

  /** Returns whether none of the commands was applied, although each might be if it went alone. */
  private static boolean isSharingRefused(Outcome outcome) {
    return outcome instanceof Outcome.TooLarge
        || (outcome instanceof Outcome.Committed done && ReplyLayout.isNotDone(done.result()));
  }

  private void ended(Class<?> type, @Nullable Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      replySizes.replied(type, committed.result().length, scheduler.monotonicNanos());
    }
    pending.decrementAndGet();
    client.release();
  }

  /** Refuses further requests, and closes the client once no command may have to be sent again. */
  void close() {
    client.refuseRequests();
    synchronized (this) {
      isClosing = true;
    }
    closeIfDone();
  }

  private void closeIfDone() {
    synchronized (this) {
      if (!isClosing || unansweredEntries > 0 || !gathered.isEmpty()) {
        return;
      }
      isClosing = false;
    }
    client.close();
  }
}
