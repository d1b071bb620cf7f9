package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Batches changes into commands, and retries each change until its result is known or its deadline
 * has passed. A change is sent as soon as the caller has finished its current burst (the requests
 * that it makes in quick succession), unless too many commands are in flight. So batches grow under
 * load, and batching adds no latency when the load is light.
 *
 * <p>A member's thread may handle the outcome of a command and send the next one, so nothing here
 * may block or call the application. This class never holds its lock while it calls the group or
 * completes a result.
 */
final class ChangeSender {
  /**
   * How often deadlines are checked while changes are pending. It is also the longest time that a
   * change waits for the end of its burst.
   */
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * Once this many bytes are queued, they are sent without waiting for the end of the burst. A
   * larger command would save little, and the group can process this one while the caller prepares
   * the next.
   */
  private static final int ENOUGH_BYTES = 96 << 10;

  private static final int CLOSE_BYTES = new JournalOperation.Close(0).encode().length;

  private final GroupLink link;
  private final JournalClientSettings settings;
  private final long bootId;
  private final ChangeQueue queue = new ChangeQueue();
  private final Map<Reason, Long> failures = new EnumMap<>(Reason.class);
  private int inFlight;
  private long bytesSinceCommand;
  private boolean isPaused;
  private boolean isTicking;
  private boolean hasTriedToWrite;
  private @Nullable Outcome lastRefusal;

  ChangeSender(GroupLink link, JournalClientSettings settings, long bootId) {
    this.link = link;
    this.settings = settings;
    this.bootId = bootId;
  }

  int maxOperationBytes() {
    return settings.maxCommandBytes() - JournalBatch.HEADER_BYTES;
  }

  int maxAppendBytes() {
    return settings.maxEventsCommandBytes() - JournalBatch.HEADER_BYTES;
  }

  synchronized long waitingBytes() {
    return queue.bytes();
  }

  synchronized boolean hasTriedToWrite() {
    return hasTriedToWrite;
  }

  synchronized long failures(Reason reason) {
    return failures.getOrDefault(reason, 0L);
  }

  /** Creates the operation for each step of a change. */
  interface Steps {
    /**
     * Creates the operation for one step.
     *
     * @param count the number that this client has given to the change; it is the same in all steps
     * @param value for the first step, the value {@code first} that was submitted with the change.
     *     For a later step, the value in the {@code CONTINUE} result of the previous step. For an
     *     {@code Open} that was refused as a late copy, its new count
     */
    JournalOperation make(long count, long value);
  }

  /**
   * Submits a change, and returns a stage with the value that its last operation returns.
   *
   * @param snapshotBytes the size of the snapshot that {@code steps} holds, or 0
   */
  CompletableFuture<Long> submit(
      PendingChange.Kind kind, String id, long first, int snapshotBytes, Steps steps) {
    return submit(kind, id, first, snapshotBytes, false, steps, Runnable::run);
  }

  /**
   * Submits a change that the journal accepts from any process, provided that its sequence number
   * or revision follows the stored one. These numbers can repeat after a restore. So after a
   * restore, the change fails unless this process has read or written the id in the new epoch.
   */
  CompletableFuture<Long> submitSuccessor(
      PendingChange.Kind kind, String id, long first, Steps steps) {
    return submit(kind, id, first, 0, true, steps, Runnable::run);
  }

  /**
   * Submits an {@code Open} or an {@code Append} operation, which is batched with the rest of its
   * burst.
   *
   * @param isSuccessor see {@link #submitSuccessor}
   * @param afterBurst see {@link JournalClient#write(String, long, List, Executor)}
   */
  CompletableFuture<Long> submitInBurst(
      String id, boolean isSuccessor, Steps steps, Executor afterBurst) {
    return submit(PendingChange.Kind.EVENTS, id, 0, 0, isSuccessor, steps, afterBurst);
  }

  /** Completes when the id's currently pending changes of this kind have succeeded or failed. */
  synchronized CompletableFuture<?> afterChanges(PendingChange.Kind kind, String id) {
    PendingChange last = queue.lastOf(PendingChange.Lane.of(kind, id));
    return last == null
        ? CompletableFuture.completedFuture(null)
        : last.result.exceptionally(failed -> 0L);
  }

  private CompletableFuture<Long> submit(
      PendingChange.Kind kind,
      String id,
      long first,
      int snapshotBytes,
      boolean isSuccessor,
      Steps steps,
      Executor afterBurst) {
    PendingChange change;
    boolean startsTicking;
    boolean hasEnough;
    synchronized (this) {
      GroupEpoch epoch = link.epoch(); // read first, so that count > epoch.firstCount()
      long count = link.nextCount(); // under the lock, so that changes queue in count order
      change = new PendingChange(kind, id, epoch, snapshotBytes, value -> steps.make(count, value));
      JournalRequestException refusal =
          isSuccessor && epoch.mayBeOutdated(change.lane)
              ? ChangeFailures.epochChanged(change)
              : admit(change, first);
      if (refusal != null) {
        failures.merge(refusal.reason(), 1L, Long::sum);
        return CompletableFuture.failedFuture(refusal);
      }
      queue.add(change);
      hasTriedToWrite = true;
      startsTicking = !isTicking;
      isTicking = true;
      bytesSinceCommand += change.operation.length;
      hasEnough = bytesSinceCommand >= ENOUGH_BYTES;
    }
    if (hasEnough) {
      send();
    } else {
      sendAfter(afterBurst);
    }
    if (startsTicking) {
      link.after(TICK, this::tick, this::close);
    }
    return change.result;
  }

  private void sendAfter(Executor burst) {
    try {
      burst.execute(this::send);
    } catch (RejectedExecutionException callerIsStopping) {
      send();
    }
  }

  private @Nullable JournalRequestException admit(PendingChange change, long first) {
    if (link.isClosed()) {
      return GroupLink.closedFailure(false);
    }
    try {
      change.prepare(first, link.newDeadline());
    } catch (IllegalArgumentException e) {
      return ChangeFailures.invalid(change, e);
    }
    int bytes = change.operation.length;
    int room = change.isAppend ? maxAppendBytes() : maxOperationBytes();
    if (bytes > room) {
      return ChangeFailures.of(
          change,
          Reason.TOO_LARGE,
          "It has %d bytes, and at most %d fit. Write less at once, or raise max-command-bytes."
              .formatted(bytes, room));
    }
    if (change.keyBytes > JournalLimits.KEY_BYTES) {
      return ChangeFailures.of(
          change, Reason.TOO_LARGE, "It has too many events and tags. Write fewer at once.");
    }
    if (change.snapshotBytes > 0 && queue.snapshotBytes() >= settings.maxWaitingBytes()) {
      return ChangeFailures.of(
          change,
          Reason.OVERLOADED,
          "Snapshots of %d bytes are waiting in this process. Try again later."
              .formatted(queue.snapshotBytes()));
    }
    // Snapshots are rejected first: a failed event write stops the entity, but a failed snapshot
    // does not.
    boolean isSnapshot = change.kind == PendingChange.Kind.SNAPSHOTS;
    long limit = isSnapshot ? settings.maxWaitingBytes() / 2 : settings.maxWaitingBytes();
    // A Close, which advances the partition's clock, is exempt from the limit: queries wait for it,
    // and only one is pending at a time.
    boolean isClose = change.kind == PendingChange.Kind.CLOCK;
    if (!isClose && !queue.isEmpty() && queue.bytes() + bytes > limit) {
      return ChangeFailures.of(
          change,
          Reason.OVERLOADED,
          "Writes of %d bytes are waiting in this process. Try again later."
              .formatted(queue.bytes()));
    }
    return null;
  }

  private void send() {
    while (true) {
      List<PendingChange> batch;
      List<byte[]> operations = new ArrayList<>();
      long deadline;
      synchronized (this) {
        if (isPaused || inFlight >= settings.commandsInFlight()) {
          return;
        }
        batch = queue.takeBatch(maxOperationBytes() - CLOSE_BYTES);
        if (batch.isEmpty()) {
          return;
        }
        inFlight++;
        bytesSinceCommand = 0;
        deadline = batch.get(0).deadline;
        for (PendingChange change : batch) {
          operations.add(change.operation);
          deadline = change.deadline - deadline > 0 ? change.deadline : deadline;
        }
      }
      GroupEpoch epoch = batch.get(0).epoch;
      if (passesSeenClock(batch, operations)) {
        operations.add(0, new JournalOperation.Close(link.seen().micros()).encode());
      }
      Sent sent = new Sent(batch, operations.size(), epoch, link.timeOfDayMicros());
      byte[] command =
          JournalBatch.encode(bootId, sent.micros, epoch.number(), epoch.firstCount(), operations);
      CompletionStage<Outcome> outcome;
      try {
        outcome = link.route().proposeIn(epoch.binding(), command, link.attemptTimeout(deadline));
      } catch (RuntimeException e) {
        outcome = CompletableFuture.failedFuture(e);
      }
      CompletableFuture<Outcome> answer =
          outcome.exceptionally(e -> new Outcome.Indeterminate(e.toString())).toCompletableFuture();
      boolean isLater = !answer.isDone();
      var unused = answer.thenAccept(known -> settle(sent, known, isLater));
    }
  }

  /**
   * Returns whether to prepend a {@code Close} operation, which advances the partition's clock to
   * the latest time that this process has seen in any partition (the {@link SeenClock}). A command
   * that changes the migration lock gets no {@code Close}, because no clock may advance until an
   * import has locked all partitions.
   */
  private boolean passesSeenClock(List<PendingChange> batch, List<byte[]> operations) {
    return link.seen().spansPartitions()
        && operations.get(0).length + CLOSE_BYTES <= maxAppendBytes()
        && batch.stream().noneMatch(change -> change.kind == PendingChange.Kind.LOCK);
  }

  /**
   * A command in flight.
   *
   * @param operations the number of changes, plus one if the command begins with a {@code Close}
   */
  private record Sent(List<PendingChange> changes, int operations, GroupEpoch epoch, long micros) {}

  /**
   * Handles a command's outcome.
   *
   * @param sends whether this method should send the next command. It is false if the outcome was
   *     known at once. The loop in {@link #send} then sends the next command, which avoids
   *     recursion
   */
  private void settle(Sent sent, Outcome outcome, boolean sends) {
    List<PendingChange> batch = sent.changes;
    GroupEpoch epoch = sent.epoch;
    int closes = sent.operations - batch.size();
    long clock = 0;
    List<OperationResult> results = null;
    if (outcome instanceof Outcome.Committed committed) {
      epoch.saw(committed.index());
      try {
        results = OperationResult.decode(committed.result());
        if (results != null && results.size() != sent.operations) {
          throw new IllegalArgumentException("it has the wrong number of results");
        }
      } catch (IllegalArgumentException e) {
        results = null;
        outcome = new Outcome.Indeterminate("the result is unreadable: " + e.getMessage());
      }
    }
    if (outcome.cause() == Cause.OTHER_EPOCH) {
      link.leave(epoch);
    }
    EndedChanges completions = new EndedChanges();
    boolean pauses = false;
    synchronized (this) {
      inFlight--;
      List<PendingChange> retries = new ArrayList<>();
      for (int i = 0; i < batch.size(); i++) {
        PendingChange change = batch.get(i);
        change.isInFlight = false;
        if (change.hasEnded) {
          queue.release(change);
          continue;
        }
        if (results != null) {
          OperationResult result = results.get(closes + i);
          if (change.isAnsweredWithClock && result.code() == OperationResult.Code.DONE) {
            clock = result.value();
          }
          answered(change, result, completions);
        } else if (!refused(change, outcome, completions)) {
          retries.add(change);
        }
        if (change.hasEnded) {
          queue.release(change);
        }
      }
      lastRefusal = outcome.isAnswered() ? null : outcome;
      Collections.reverse(retries);
      retries.forEach(queue::retry);
      if (!retries.isEmpty() && !isPaused) {
        isPaused = true;
        pauses = true;
      }
    }
    if (results != null) {
      link.seen().answered(Math.max(clock, closes == 0 ? 0 : results.get(0).value()), sent.micros);
    }
    if (pauses) {
      link.after(GroupLink.RETRY_AFTER, this::resume, this::close);
    } else if (sends) {
      send();
    }
    completions.deliver(link);
  }

  private void answered(PendingChange change, OperationResult result, EndedChanges completions) {
    switch (result.code()) {
      case DONE -> {
        if (isProtectedByNumberAlone(change.kind)) {
          change.epoch.know(change.lane);
        }
        queue.end(change);
        completions.add(change, () -> change.result.complete(result.value()));
      }
      case CONTINUE -> {
        change.mayBeDone = true;
        try {
          queue.proceed(change, result.value(), link.newDeadline());
        } catch (IllegalArgumentException e) {
          fail(change, ChangeFailures.invalid(change, e), completions);
        }
      }
      default -> {
        if (change.isOpen && result.code() == OperationResult.Code.FENCED) {
          // The entity has not recovered yet, so a new Open serves it as well as the refused one.
          queue.proceed(change, link.nextCount(), link.newDeadline());
        } else {
          fail(change, ChangeFailures.refusedBy(change, result), completions);
        }
      }
    }
  }

  private boolean isProtectedByNumberAlone(PendingChange.Kind kind) {
    return kind == PendingChange.Kind.STATE
        || (kind == PendingChange.Kind.EVENTS && !settings.fenceByRecovery());
  }

  /**
   * Handles a change whose command returned no results. Returns false if the change should be
   * retried, and otherwise fails it.
   */
  private boolean refused(PendingChange change, Outcome outcome, EndedChanges completions) {
    if (GroupLink.retries(outcome.cause())) {
      change.mayBeDone |= outcome.mayBeDone();
      return false;
    }
    fail(change, ChangeFailures.after(change, outcome), completions);
    return true;
  }

  private void resume() {
    synchronized (this) {
      isPaused = false;
    }
    send();
  }

  private void tick() {
    EndedChanges completions = new EndedChanges();
    boolean goesOn;
    synchronized (this) {
      for (PendingChange late : queue.matching(change -> link.nanosUntil(change.deadline) <= 0)) {
        fail(
            late,
            ChangeFailures.of(late, Reason.UNAVAILABLE, link.noAnswer(lastRefusal)),
            completions);
      }
      goesOn = !queue.isEmpty();
      isTicking = goesOn;
    }
    if (goesOn) {
      link.after(TICK, this::tick, this::close);
      send(); // in case a burst cannot end because the application's serializer is blocking
    }
    completions.deliver(link);
  }

  void close() {
    link.close();
    EndedChanges completions = new EndedChanges();
    synchronized (this) {
      for (PendingChange change : queue.matching(any -> true)) {
        fail(change, GroupLink.closedFailure(change.mayBeDone || change.isInFlight), completions);
      }
    }
    completions.deliver(link);
  }

  private void fail(
      PendingChange change, JournalRequestException failure, EndedChanges completions) {
    queue.end(change);
    failures.merge(failure.reason(), 1L, Long::sum);
    completions.add(change, () -> change.result.completeExceptionally(failure));
  }
}
