package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.persistence.file.TransientIoException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the state machine's answers and exceptions into the outcomes of reads. */
final class QueryAnswers {
  private final MachineAdapter machine;
  private final @Nullable DurableState store;

  private final AtomicReference<@Nullable Throwable> storeError = new AtomicReference<>();
  private volatile BooleanSupplier waiters = () -> false;
  private final Queue<Runnable> afterEntries = new ArrayDeque<>();

  QueryAnswers(MachineAdapter machine, @Nullable DurableState store) {
    this.machine = machine;
    this.store = store;
  }

  @Nullable SlowQueries slowQueries() {
    return store instanceof SlowQueries slow ? slow : null;
  }

  /**
   * Answers from the current state. If {@code stopped} is not null, rejects the reads with that
   * reason.
   *
   * @return the exception of a query that has changed the state, or null. No read is answered from
   *     such a state
   */
  @Nullable ChangedByReaderException answer(
      List<ReadRequest> reads, long index, @Nullable String stopped) {
    ChangedByReaderException changed = null;
    for (ReadRequest read : reads) {
      byte[] query = read.command();
      String failure = changed == null ? stopped : changed.getMessage();
      if (failure != null) {
        read.complete(new ReadOutcome.Refused(new Outcome.MemberFailed(failure)));
      } else if (!read.isDone()) { // a completed request may have released its query
        try {
          answer(read, query, index);
        } catch (ChangedByReaderException e) {
          changed = e;
          read.complete(
              new ReadOutcome.Refused(new Outcome.Rejected(String.valueOf(e.getMessage()))));
        }
      }
    }
    return changed;
  }

  private void answer(ReadRequest read, byte[] query, long index) {
    RunningQuery running = new RunningQuery(this, read, index);
    ReadOutcome outcome =
        outcome(
            index,
            () ->
                ScopedValue.where(RunningQuery.CURRENT, running).call(() -> machine.query(query)));
    if (!running.isHeld() || outcome instanceof ReadOutcome.Refused) {
      read.complete(outcome);
    }
  }

  void afterEntries(Runnable task) {
    afterEntries.add(task);
  }

  /** Runs the tasks of {@link RunningQuery#afterEntries}, or drops them. */
  void entriesEnded(boolean areComplete) {
    for (Runnable task = afterEntries.poll(); task != null; task = afterEntries.poll()) {
      if (areComplete) {
        task.run();
      }
    }
  }

  void waiters(BooleanSupplier exist) {
    waiters = exist;
  }

  /** Thread-safe. */
  boolean hasWaiters() {
    return waiters.getAsBoolean();
  }

  /** Thread-safe. */
  ReadOutcome outcome(long index, Supplier<byte[]> query) {
    try {
      return new ReadOutcome.Answered(index, query.get());
    } catch (ChangedByReaderException e) {
      throw e;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return refusal(e);
    }
  }

  /** Returns and clears the transient store error that {@link #noteIfTransient} has remembered. */
  @Nullable Throwable takeStoreError() {
    return storeError.get() == null ? null : storeError.getAndSet(null);
  }

  /**
   * Returns whether the exception is a transient error of the store, and remembers it if the store
   * needs a rollback.
   */
  boolean noteIfTransient(@Nullable Throwable thrown) {
    boolean isTransient = thrown instanceof LocalFailure && TransientIoException.isCauseOf(thrown);
    if (isTransient && thrown instanceof LocalFailure local && local.needsRollback()) {
      storeError.set(thrown);
    }
    return isTransient;
  }

  ReadOutcome refusal(Throwable thrown) {
    if (noteIfTransient(thrown)
        || (store instanceof ReplaceableStore replaceable && replaceable.damage() != null)) {
      // The query is not at fault, so the client may try again.
      return new ReadOutcome.Refused(new Outcome.MemberFailed(thrown.toString()));
    }
    return new ReadOutcome.Refused(
        new Outcome.Rejected(
            thrown instanceof UnsupportedOperationException
                ? String.valueOf(thrown.getMessage())
                : "the state machine threw at this read: " + thrown));
  }
}
