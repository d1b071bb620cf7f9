package io.pekkoraft.testkit.client;

import io.pekkoraft.testkit.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests from real threads to a simulation. A request from another thread is queued until
 * the simulation thread takes it.
 */
public final class Requests {
  private static final long POLL_MILLIS = 2;

  private record Request(CompletableFuture<?> answer, Runnable begin, Thread caller) {}

  private final Cluster cluster;
  private volatile Thread owner = Thread.currentThread();
  private final BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();
  private final List<CompletableFuture<?>> open = new ArrayList<>();

  public Requests(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean isSimulationThread() {
    return Thread.currentThread().equals(owner);
  }

  /** Starts the request at once if the caller is the simulation thread, and otherwise queues it. */
  void enter(CompletableFuture<?> answer, Runnable begin) {
    Request request = new Request(answer, begin, Thread.currentThread());
    if (request.caller().equals(owner)) {
      begin(request);
    } else {
      waiting.add(request);
    }
  }

  /**
   * Makes the caller the simulation thread, and starts the requests that it has made before. JUnit
   * moves a test to another thread to enforce a timeout.
   */
  public void takeOver() {
    Thread thread = Thread.currentThread();
    if (!thread.equals(owner)) {
      owner = thread;
      for (Request request : List.copyOf(waiting)) {
        if (request.caller().equals(thread) && waiting.remove(request)) {
          begin(request);
        }
      }
    }
  }

  private void begin(Request request) {
    open.add(request.answer());
    request.begin().run();
  }

  /** Starts all queued requests. */
  public void startQueued() {
    for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
      begin(next);
    }
  }

  /**
   * Runs blocking code on a new thread, while the simulation thread serves the requests from that
   * thread and any others. Virtual time passes only while a request is pending.
   *
   * @param limit the timeout, in real time
   */
  public <T> T serving(Callable<T> blocking, Duration limit) {
    takeOver();
    FutureTask<T> task = new FutureTask<>(blocking);
    Thread thread = new Thread(task, "waits-for-a-simulated-cluster");
    thread.setDaemon(true);
    thread.start();
    long end = System.nanoTime() + limit.toNanos();
    try {
      while (!task.isDone()) {
        Request next = waiting.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (next != null) {
          begin(next);
          startQueued();
          answerAll();
        }
        if (System.nanoTime() - end > 0) {
          throw new AssertionError(
              "the blocking code did not finish within " + limit.toMillis() + " ms");
        }
      }
      return task.get(0, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    } catch (TimeoutException e) {
      throw new AssertionError("a completed task has no result", e);
    } catch (ExecutionException e) {
      throw failed(e.getCause());
    } finally {
      task.cancel(true);
    }
  }

  private static Error failed(@Nullable Throwable cause) {
    return cause instanceof Error error
        ? error
        : new AssertionError("the blocking code failed: " + cause, cause);
  }

  private void answerAll() {
    cluster.await(
        "an answer to each request",
        Duration.ofMinutes(1),
        () -> {
          startQueued();
          open.removeIf(CompletableFuture::isDone);
          return open.isEmpty();
        });
  }
}
