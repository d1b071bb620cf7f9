package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs remote clients and the replicated structures under random faults. {@code
 * -Draft.shared.seeds=N} sets the number of seeds, and {@code -Draft.seed.first=S} the first.
 */
@ExtendWith(QuietLog.class)
class SharedSwarmTest {
  private static final int SEEDS = Integer.getInteger("raft.shared.seeds", 4);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);

  private static SharedSwarm.Result run(long seed) {
    String replay = "mvn -pl testkit -am test -Dtest=SharedSwarmTest#replay -Draft.seed=" + seed;
    return Pictures.of("shared-" + seed, () -> SharedSwarm.run(seed, replay));
  }

  @Test
  @Tag("sweep")
  void the_structures_keep_their_guarantees_under_random_faults() {
    Map<String, Long> counts = new TreeMap<>();
    Map<String, Integer> faults = new TreeMap<>();
    long steps = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      SharedSwarm.Result result = run(seed);
      result.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
      result.faults().forEach((fault, count) -> faults.merge(fault, count, Integer::sum));
      steps += result.steps();
    }
    System.out.println(counts + ", " + faults);
    QualityFigures.of("Remote clients and structures")
        .add("seeds", SEEDS)
        .add("steps", steps)
        .add("requests", counts.values().stream().mapToLong(count -> count).sum())
        .add("faults", faults.values().stream().mapToLong(count -> count).sum())
        .write();
    assertThat(counts).containsKeys("lock", "semaphore", "register", "elected by a latch");
    assertThat(counts).containsKeys("Changed", "transfer", "read Linearizable", "read Local");
  }

  @Test
  @Tag("sweep")
  void a_seed_gives_the_same_run_every_time() {
    assertThat(run(FIRST)).isEqualTo(run(FIRST));
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.seed", matches = "-?\\d+")
  void replay() {
    System.out.println(run(Long.getLong("raft.seed", 0)));
  }
}
