package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("pekko-internals")
@Tag("slow")
class SpareThreadsTest extends LoneMember {
  private static final int STUCK = 12;

  private final Semaphore blocked = new Semaphore(0);
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final SpareThreads spares = new SpareThreads();

  private void block() {
    blocked.release();
    released.join();
  }

  private final class Stuck extends Sum {
    @Override
    public byte[] apply(long index, byte[] command) {
      block();
      return command;
    }
  }

  @Test
  void a_group_keeps_serving_when_other_state_machines_block_all_pool_threads()
      throws InterruptedException {
    ActorSystem<Void> system = start();
    RaftGroup healthy = led(node(system, new Sum(), "healthy"));
    List<RaftGroup> stuck =
        IntStream.range(0, STUCK)
            .mapToObj(i -> led(node(system, "stuck" + i, new Stuck(), "stuck" + i)))
            .toList();
    try {
      stuck.forEach(group -> group.propose(new byte[1], TIMEOUT));
      assertThat(blocked.tryAcquire(STUCK, 30, TimeUnit.SECONDS)).isTrue();
      assertThat(propose(healthy, new byte[1])).isInstanceOf(Outcome.Committed.class);
    } finally {
      released.complete(true);
    }
  }

  @ParameterizedTest
  @CsvSource({"4, 5", "1, 1"})
  void a_blocked_pool_grows_temporarily_unless_it_has_a_single_thread(int size, int whileBlocked)
      throws InterruptedException {
    ThreadPoolExecutor pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(size);
    try {
      for (int i = 0; i <= size; i++) {
        pool.execute(this::block);
      }
      blocked.acquire(size);
      for (int i = 0; i < SpareThreads.PATIENCE; i++) {
        assertThat(pool.getCorePoolSize()).isEqualTo(size);
        spares.check(pool);
      }
      assertThat(pool.getCorePoolSize()).isEqualTo(whileBlocked);
    } finally {
      released.complete(true);
      pool.shutdown();
    }
    assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    spares.check(pool);
    assertThat(pool.getMaximumPoolSize()).isEqualTo(size);
  }
}
