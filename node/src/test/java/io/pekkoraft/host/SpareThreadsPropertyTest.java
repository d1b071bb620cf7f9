package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Runs random mixes of quick and stuck tasks in a simulated pool. The unit of time is the interval
 * at which {@link SpareThreads} checks the pool.
 */
class SpareThreadsPropertyTest {
  private static final int BUSY_CHECKS = 200;
  private static final int LONGEST_TASK = 60;

  private record Task(int length) implements Runnable {
    @Override
    public void run() {}
  }

  /** Simulates a pool with a real queue, without starting threads. */
  private static final class VirtualPool extends ThreadPoolExecutor {
    private final int threadLimit;
    private final List<Integer> ends = new ArrayList<>();
    private int core;
    private long completed;

    VirtualPool(int size, int threadLimit) {
      super(size, size, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
      this.core = size;
      this.threadLimit = threadLimit;
    }

    /** Returns whether a task has ended or begun. */
    boolean advanceTo(int now) {
      int before = ends.size();
      boolean progresses = ends.removeIf(end -> end <= now);
      completed += before - ends.size();
      while (ends.size() < core && getQueue().poll() instanceof Task task) {
        ends.add(now + task.length());
        progresses = true;
      }
      return progresses;
    }

    @Override
    public void setCorePoolSize(int size) {
      assertThat(size).isLessThanOrEqualTo(getMaximumPoolSize());
      core = size;
      if (size > threadLimit) {
        throw new OutOfMemoryError("unable to create native thread");
      }
    }

    @Override
    public int getCorePoolSize() {
      return core;
    }

    @Override
    public int getActiveCount() {
      return ends.size();
    }

    @Override
    public long getCompletedTaskCount() {
      return completed;
    }
  }

  @Test
  void a_pool_grows_only_while_it_is_blocked_and_then_returns_to_its_original_size() {
    for (int seed = 1; seed <= 200; seed++) {
      play(seed);
    }
  }

  private static void play(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int size = random.nextInt(2, 9);
    boolean isLimited = random.nextInt(4) == 0;
    int stuckPercent = random.nextInt(60);
    VirtualPool pool = new VirtualPool(size, isLimited ? 2 * size : Integer.MAX_VALUE);
    SpareThreads spares = new SpareThreads();
    int lastEnd = 0;
    int lastProgress = 0;
    for (int now = 1; now <= BUSY_CHECKS || pool.getActiveCount() > 0; now++) {
      int arrivals = now <= BUSY_CHECKS && random.nextInt(8) == 0 ? random.nextInt(20) : 0;
      for (int i = 0; i < arrivals; i++) {
        boolean isStuck = random.nextInt(100) < stuckPercent;
        pool.getQueue().add(new Task(random.nextInt(1, isStuck ? LONGEST_TASK : 3)));
      }
      long completed = pool.getCompletedTaskCount();
      if (pool.advanceTo(now) || pool.getQueue().isEmpty()) {
        lastProgress = now;
      }
      lastEnd = pool.getCompletedTaskCount() > completed ? now : lastEnd;
      int before = pool.getCorePoolSize();

      spares.check(pool);

      assertThat(pool.getCorePoolSize())
          .as("seed %d: threads at check %d", seed, now)
          .isBetween(
              size,
              now - lastEnd < SpareThreads.PATIENCE ? before : before + pool.getQueue().size());
      if (!isLimited) {
        assertThat(now - lastProgress)
            .as("seed %d: number of checks without progress while tasks were waiting", seed)
            .isLessThanOrEqualTo(SpareThreads.PATIENCE + 1);
      }
    }
    assertThat(List.of(pool.getCorePoolSize(), pool.getMaximumPoolSize()))
        .as("seed %d: core size and maximum of the idle pool", seed)
        .containsOnly(size);
  }
}
