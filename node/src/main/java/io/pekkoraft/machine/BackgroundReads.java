package io.pekkoraft.machine;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.message.ReadRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link SlowQueries} on another thread. Each read sees a fixed view of the store, which is
 * captured after this class has received the read. The read reports the log index of that view, so
 * it is as consistent as any other read. Used by the thread of the {@link Applier}.
 */
public final class BackgroundReads {
  /**
   * Limits the number of open views, because each view makes the store retain old values. Further
   * reads are queued.
   */
  private static final int MAX_VIEWS = 32;

  private final Applier applier;
  private final @Nullable SlowQueries queries;
  private final Consumer<Runnable> worker;
  private final Queue<ReadRequest> waiting = new ArrayDeque<>();
  private final Queue<Task> begun = new ArrayDeque<>();

  /** The worker must run its tasks in order, and trigger a call of {@link #proceed} after each. */
  public BackgroundReads(Applier applier, Consumer<Runnable> worker) {
    this.applier = applier;
    this.queries = applier.answers().slowQueries();
    this.worker = worker;
  }

  /**
   * Takes over a slow read and returns true. For any other read it returns false, and the caller
   * has to answer that read.
   */
  public boolean take(ReadRequest read) {
    SlowQueries slow = queries;
    if (slow == null || !UserCode.call(() -> slow.isSlow(read.command()), malformed -> false)) {
      return false;
    }
    waiting.add(read);
    proceed();
    return true;
  }

  /** Begins as many of the waiting reads as the limit allows, and drops those that have expired. */
  public void proceed() {
    while (!begun.isEmpty() && begun.element().ended) {
      begun.remove();
    }
    while (queries != null
        && !waiting.isEmpty()
        && (begun.size() < MAX_VIEWS || waiting.element().isDone())) {
      begin(queries, waiting.remove());
    }
  }

  private void begin(SlowQueries slow, ReadRequest read) {
    byte[] query = read.command();
    if (read.isDone() || applier.isStopped()) {
      applier.query(List.of(read));
      return;
    }
    UserCode.run(
        () -> {
          Task task = new Task(read, applier.stateIndex(), slow.captureQuery(query));
          begun.add(task);
          worker.accept(task);
        },
        thrown -> read.complete(applier.answers().refusal(thrown)));
  }

  /** Answers all reads and closes their views, before the state is replaced. */
  public void finish() {
    while (!begun.isEmpty()) {
      begun.element().run();
      proceed();
    }
  }

  /** Answers one read from its view. The task runs only once, on the first thread that calls it. */
  private final class Task implements Runnable {
    private final ReadRequest read;
    private final long index;
    private final SlowQueries.Captured query;
    private volatile boolean ended;

    Task(ReadRequest read, long index, SlowQueries.Captured query) {
      this.read = read;
      this.index = index;
      this.query = query;
    }

    @Override
    public synchronized void run() {
      if (ended) {
        return;
      }
      try (query) {
        if (!read.isDone()) {
          read.complete(applier.answers().outcome(index, query::answer));
        }
      } finally {
        ended = true;
      }
    }
  }
}
