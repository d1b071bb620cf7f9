package io.pekkoraft.journal.query;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Limits how many reads are under way at once. One write can wake many live queries, and their
 * reads must leave room for the requests of entities. Reads start in the order of their arrival.
 */
final class ReadSlots {
  private final Executor executor;
  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private int free;

  ReadSlots(int slots, Executor executor) {
    this.free = slots;
    this.executor = executor;
  }

  /** Starts a read when a slot is free. Cancelling the result drops a read that still waits. */
  <T> CompletableFuture<T> run(Supplier<CompletionStage<T>> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable start = () -> start(read, result);
    if (takeSlotOrWait(start)) {
      start.run();
    } else {
      var unused = result.whenComplete((answer, failure) -> stopWaiting(start));
    }
    return result;
  }

  private <T> void start(Supplier<CompletionStage<T>> read, CompletableFuture<T> result) {
    CompletionStage<T> started;
    try {
      started = read.get();
    } catch (RuntimeException failure) {
      started = CompletableFuture.failedFuture(failure);
    }
    var unused =
        started.whenComplete((answer, failure) -> {
          if (failure == null) {
            result.complete(answer);
          } else {
            result.completeExceptionally(failure);
          }
          passSlotOn();
        });
  }

  private synchronized boolean takeSlotOrWait(Runnable start) {
    if (free == 0) {
      waiting.add(start);
      return false;
    }
    free--;
    return true;
  }

  private synchronized void stopWaiting(Runnable start) {
    waiting.remove(start);
  }

  private void passSlotOn() {
    Runnable next;
    synchronized (this) {
      if (waiting.isEmpty()) {
        free++;
        return;
      }
      next = waiting.iterator().next();
      waiting.remove(next);
    }
    executor.execute(next); // asynchronously, so that immediate failures cannot overflow the stack
  }
}
