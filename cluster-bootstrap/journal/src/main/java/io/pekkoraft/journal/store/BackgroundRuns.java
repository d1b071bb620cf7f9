package io.pekkoraft.journal.store;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs long tasks one at a time on a temporary thread. All requests that arrive during a run are
 * merged into one further run, which executes the first request's task.
 */
final class BackgroundRuns {
  interface Task {
    void run() throws IOException;
  }

  private record Run(Task task, CompletableFuture<Void> outcome) {}

  private final String threadName;
  private @Nullable Run next;
  private boolean running;

  BackgroundRuns(String threadName) {
    this.threadName = threadName;
  }

  /** Requests a run, and returns its outcome. That run always begins after this call. */
  synchronized CompletionStage<Void> request(Task task) {
    if (next == null) {
      next = new Run(task, new CompletableFuture<>());
    }
    if (!running) {
      Thread thread = new Thread(this::runRequested, threadName);
      thread.setDaemon(true);
      thread.start();
      running = true;
    }
    return next.outcome().copy();
  }

  private void runRequested() {
    for (Run run = take(); run != null; run = take()) {
      try {
        run.task().run();
        run.outcome().complete(null);
      } catch (Throwable e) {
        run.outcome().completeExceptionally(e);
      }
    }
  }

  private synchronized @Nullable Run take() {
    Run taken = next;
    next = null;
    running = taken != null;
    return taken;
  }
}
