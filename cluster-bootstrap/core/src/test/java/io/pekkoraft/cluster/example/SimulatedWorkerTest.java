package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;

/**
 * Tests a worker that writes only while it holds a lock. The page docs/testkit.md refers to this
 * test. Run it with {@code -Dtest=SimulatedWorkerTest}.
 */
@Tag("extended")
@SuppressWarnings("FutureReturnValueIgnored") // the worker is written like application code
class SimulatedWorkerTest {
  private final List<Long> writes = new ArrayList<>(); // stands in for a database
  final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> acquire(system, Shared.start(system).lock("billing")));

  private void acquire(ActorSystem<?> system, RaftLock lock) {
    lock.acquire(Duration.ofSeconds(30))
        .thenAccept(outcome -> {
          if (outcome.isAnswered()) {
            work(system, lock, outcome.answer());
          } else {
            later(system, () -> acquire(system, lock));
          }
        });
  }

  private void work(ActorSystem<?> system, RaftLock lock, RaftHolding holding) {
    if (holding.isHeld()) { // the test fails without this check
      writes.add(holding.token());
      later(system, () -> work(system, lock, holding));
    } else {
      acquire(system, lock);
    }
  }

  private static void later(ActorSystem<?> system, Runnable task) {
    system.scheduler().scheduleOnce(Duration.ofMillis(500), task, system.executionContext());
  }

  @ApplicationTest(seeds = 6)
  void no_holder_writes_after_its_successor(ApplicationCluster cluster) {
    cluster.await("a write", Duration.ofSeconds(30), () -> !writes.isEmpty());
    cluster.faults(Duration.ofSeconds(60));
    assertThat(writes).isSorted();
  }
}
