package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;

/** Tests a lock on simulated processes. The page docs/testkit.md shows this test. */
class SimulatedLockTest {
  // docs: begin lock
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private final IdentityHashMap<ActorSystem<?>, RaftStructures> shared = new IdentityHashMap<>();

  final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> shared.put(system, Shared.start(system)));

  @ApplicationTest(seeds = 1)
  void the_lock_of_a_crashed_process_is_granted_again(ApplicationCluster cluster) {
    RaftHolding first = acquire(cluster, "a");
    cluster.crash("a");
    assertThat(acquire(cluster, "b").token()).isGreaterThan(first.token());
  }

  private RaftHolding acquire(ApplicationCluster cluster, String process) {
    RaftStructures structures = Objects.requireNonNull(shared.get(cluster.system(process)));
    var request = cluster.on(process, system -> structures.lock("billing").acquire(LIMIT));
    return cluster.await("the lock", LIMIT, request).answer();
  }
  // docs: end
}
