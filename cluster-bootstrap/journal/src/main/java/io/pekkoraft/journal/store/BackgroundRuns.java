package io.pekkoraft.journal.store;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs a long task on request, one run at a time, on a thread that exists only meanwhile. All
 * requests that arrive during a run share the next one.
 */
final class BackgroundRuns {
  interface Task {
    void run() throws IOException;
  }

  private final String threadName;
  private final Task task;
  private @Nullable CompletableFuture<Void> next;
  private boolean running;

  BackgroundRuns(String threadName, Task task) {
    this.threadName = threadName;
    this.task = task;
  }

  /** Returns the outcome of a run that begins after this call. */
  synchronized CompletionStage<Void> request() {
    if (next == null) {
      next = new CompletableFuture<>();
    }
    if (!running) {
      Thread thread = new Thread(this::runRequested, threadName);
      thread.setDaemon(true);
      thread.start();
      running = true;
    }
    return next.copy();
  }

  private void runRequested() {
    for (CompletableFuture<Void> outcome = take(); outcome != null; outcome = take()) {
      try {
        task.run();
        outcome.complete(null);
      } catch (Throwable e) {
        outcome.completeExceptionally(e);
      }
    }
  }

  private synchronized @Nullable CompletableFuture<Void> take() {
    CompletableFuture<Void> taken = next;
    next = null;
    running = taken != null;
    return taken;
  }
}
