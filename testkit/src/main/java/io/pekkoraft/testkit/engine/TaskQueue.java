package io.pekkoraft.testkit.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Runs disk tasks one at a time, like an actor that blocks on I/O. */
final class TaskQueue {
  private final Consumer<Runnable> disk;
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  /**
   * @param disk runs its argument after the current disk latency
   */
  TaskQueue(Consumer<Runnable> disk) {
    this.disk = disk;
  }

  void add(Runnable task) {
    tasks.addLast(task);
    if (tasks.size() == 1) {
      disk.accept(this::ended);
    }
  }

  private void ended() {
    tasks.getFirst().run();
    tasks.removeFirst();
    if (!tasks.isEmpty()) {
      disk.accept(this::ended);
    }
  }
}
