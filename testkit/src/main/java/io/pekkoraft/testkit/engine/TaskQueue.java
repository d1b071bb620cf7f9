package io.pekkoraft.testkit.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** An actor that waits for its disk: one task after the other, each begun when the last is done. */
final class TaskQueue {
  private final Consumer<Runnable> disk;
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  /**
   * @param disk lets the end of a task happen as late as the disk is slow when it begins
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
