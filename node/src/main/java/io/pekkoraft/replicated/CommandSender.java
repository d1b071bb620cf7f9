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
  private List<Waiting> gathered = new ArrayList<>();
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
            : sendInOrder(type, command, timeout, isBusy);
    return sent.whenComplete((outcome, failure) -> ended(type, outcome));
  }

  private CompletionStage<Outcome> sendInOrder(
      Class<?> type, byte[] command, Duration timeout, boolean isBusy) {
    long nowNanos = scheduler.monotonicNanos();
    long bytes = (long) command.length + replySizes.of(type, nowNanos);
    if (!isBusy || 2 * bytes > MAX_BYTES || nowNanos - pausedUntilNanos < 0) {
      flush();
      return client.proposeAdmitted(command, timeout);
    }
    long endNanos = nowNanos + RequestQueue.bounded(timeout).toNanos();
    Waiting waiting = new Waiting(command, bytes, timeout, endNanos, new CompletableFuture<>());
    CompletionStage<Outcome> handed = scheduler.handOver(waiting.outcome());
    if (gather(waiting)) {
      scheduler.execute(this::runTask);
    }
    return handed;
  }

  /** Returns whether the caller has to start a task. */
  private synchronized boolean gather(Waiting waiting) {
    gathered.add(waiting);
    if (gathered.size() >= MAX_GATHERED) {
      flush();
    }
    boolean needsTask = dueTasks == 0;
    dueTasks += needsTask ? 1 : 0;
    return needsTask;
  }

  private synchronized void runTask() {
    if (--dueTasks == 0) {
      flush();
    }
  }

  /** Sends the gathered commands. It keeps the lock, so that no later command overtakes them. */
  private synchronized void flush() {
    List<Waiting> all = gathered;
    if (all.isEmpty()) {
      return;
    }
    gathered = new ArrayList<>();
    unansweredEntries++; // an entry that fails at once must not close the client before the next
    for (int from = 0; from < all.size(); ) {
      int to = endOfEntry(all, from);
      propose(all.subList(from, to));
      from = to;
    }
    entryEnded();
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

  private synchronized void propose(List<Waiting> entry) {
    List<byte[]> commands = new ArrayList<>(entry.size());
    long nowNanos = scheduler.monotonicNanos();
    long leftNanos = Long.MAX_VALUE;
    for (Waiting one : entry) {
      commands.add(one.command());
      leftNanos = Math.min(leftNanos, one.endNanos() - nowNanos);
    }
    byte[] bytes = entry.size() == 1 ? commands.getFirst() : SharedLayout.commands(commands);
    unansweredEntries++;
    var unused =
        client
            .proposeAdmitted(bytes, Duration.ofNanos(leftNanos))
            .thenAccept(outcome -> answered(entry, outcome))
            .whenComplete((done, failure) -> {
              if (failure != null) {
                entry.forEach(one -> one.outcome().completeExceptionally(failure));
              }
              entryEnded();
            });
  }

  private void answered(List<Waiting> entry, Outcome outcome) {
    if (entry.size() > 1 && isSharingRefused(outcome)) {
      pausedUntilNanos = scheduler.monotonicNanos() + PAUSE.toNanos();
      entry.forEach(one -> propose(List.of(one)));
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
  synchronized void close() {
    client.refuseRequests();
    isClosing = true;
    unansweredEntries++;
    flush();
    entryEnded();
  }

  private synchronized void entryEnded() {
    if (--unansweredEntries == 0 && isClosing) {
      isClosing = false;
      client.close();
    }
  }
}
