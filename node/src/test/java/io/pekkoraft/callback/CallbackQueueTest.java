package io.pekkoraft.callback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * The tests use one thread. To simulate that it blocks, a task runs the queue's other workers
 * before it returns.
 */
final class CallbackQueueTest {
  private final Queue<Runnable> workers = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();

  @Test
  void a_burst_of_short_tasks_wakes_only_two_threads() {
    CallbackQueue queue = new CallbackQueue(workers::add, 100);
    for (int i = 0; i < 1000; i++) {
      queue.execute(() -> done.add("short"));
    }
    assertThat(workers).hasSize(1);
    workers.remove().run();
    assertThat(done).hasSize(1000);
    assertThat(workers).hasSize(1);
  }

  @Test
  void another_worker_runs_the_tasks_behind_one_that_blocks() {
    CallbackQueue queue = new CallbackQueue(workers::add, 100);
    queue.execute(() -> {
      workers.remove().run();
      queue.execute(() -> done.add("later"));
      workers.remove().run();
      done.add("blocked");
    });
    queue.execute(() -> done.add("behind"));
    workers.remove().run();
    assertThat(done).containsExactly("behind", "later", "blocked");
  }

  @Test
  void tasks_wait_for_a_free_worker_and_none_is_lost_when_the_thread_limit_is_reached() {
    CallbackQueue queue = new CallbackQueue(workers::add, 1);
    for (int round = 0; round < 2; round++) {
      done.clear();
      queue.execute(() -> {
        queue.execute(() -> done.add("waited"));
        done.add("other workers: " + workers.size());
      });
      workers.remove().run();
      assertThat(done).containsExactly("other workers: 0", "waited");
    }
  }

  @Test
  void a_task_that_throws_does_not_end_its_worker() {
    CallbackQueue queue = new CallbackQueue(workers::add, 1);
    queue.execute(() -> {
      throw new AssertionError("a planned failure of the application");
    });
    queue.execute(() -> done.add("next"));
    workers.remove().run();
    assertThat(done).containsExactly("next");
  }

  @Test
  void the_interrupt_flag_is_cleared_between_tasks() {
    CallbackQueue queue = new CallbackQueue(workers::add, 1);
    queue.execute(() -> Thread.currentThread().interrupt());
    queue.execute(() -> done.add("interrupted: " + Thread.interrupted()));
    workers.remove().run();
    assertThat(done).containsExactly("interrupted: false");
  }

  /** Returns a queue that can start only a limited number of threads, as in a container. */
  private CallbackQueue withThreads(AtomicInteger free) {
    return new CallbackQueue(
        worker -> {
          if (free.get() == 0) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          free.decrementAndGet();
          workers.add(worker);
        },
        100);
  }

  @Test
  void if_no_further_thread_can_be_started_the_present_workers_run_all_tasks() {
    AtomicInteger free = new AtomicInteger();
    CallbackQueue queue = withThreads(free);
    for (int round = 0; round < 2; round++) {
      done.clear();
      free.set(1);
      queue.execute(() -> done.add("first"));
      queue.execute(() -> done.add("second"));
      assertThatCode(workers.remove()::run).doesNotThrowAnyException();
      assertThat(done).containsExactly("first", "second");
    }
  }

  @Test
  void if_no_thread_at_all_can_be_started_the_caller_runs_the_task() {
    AtomicInteger free = new AtomicInteger();
    CallbackQueue queue = withThreads(free);
    assertThatCode(() -> queue.execute(() -> done.add("here"))).doesNotThrowAnyException();
    free.set(1);
    queue.execute(() -> done.add("on a thread again"));
    assertThat(done).containsExactly("here");
    workers.remove().run();
    assertThat(done).containsExactly("here", "on a thread again");
  }

  @Test
  void the_caller_runs_the_task_if_the_executor_rejects_it() {
    CallbackQueue queue =
        new CallbackQueue(
            worker -> {
              throw new RejectedExecutionException();
            },
            100);
    queue.execute(() -> done.add("here"));
    assertThat(done).containsExactly("here");
  }
}
