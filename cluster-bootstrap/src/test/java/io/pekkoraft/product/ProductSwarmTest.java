package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The whole product under random workloads, operations and faults. The options are:
 *
 * <ul>
 *   <li>{@code -Draft.swarm.seeds=N} and {@code -Draft.seed.first=S}: the seeds of the sweep
 *   <li>{@code -Draft.threads=N}: how many seeds run at a time
 *   <li>{@code -Draft.swarm.keep-going=true}: runs all seeds, and lists the failed ones by
 *       invariant
 *   <li>{@code -Draft.swarm.without=A,B}: leaves out features, workloads, operations or faults
 *   <li>{@code -Draft.seed=S}: replays one seed; {@code -Draft.fullstack.log=true} adds the log
 * </ul>
 */
@ExtendWith(QuietLog.class)
class ProductSwarmTest {
  private static final int SEEDS_FOR_COVERAGE = 100;
  private static final int SEEDS = Integer.getInteger("raft.swarm.seeds", SEEDS_FOR_COVERAGE);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final int THREADS = Integer.getInteger("raft.threads", 1);
  private static final boolean KEEPS_GOING = Boolean.getBoolean("raft.swarm.keep-going");

  @Test
  void a_few_seeds_keep_all_promises() throws Exception {
    Sweep.of(1, 2, 1, false).requirePassed();
  }

  @Test
  void a_seed_gives_the_same_run_every_time() {
    assertThat(Run.of(30)).isEqualTo(Run.of(30));
  }

  @Test
  @Tag("sweep")
  void the_first_forty_seeds_keep_all_promises() throws Exception {
    Sweep.of(3, 38, THREADS, false).requirePassed(); // the first tier runs 1 and 2
  }

  @Test
  @Tag("sweep")
  void the_later_workloads_keep_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_LATER_SEED, 10, THREADS, false);
    sweep.requirePassed();
    assertThat(Catalog.LATER_WORKLOADS).allMatch(kind -> sweep.counts().containsKey(kind.name()));
  }

  @Test
  @Tag("sweep")
  void the_journal_keeps_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_JOURNAL_SEED, 6, THREADS, false);
    sweep.requirePassed();
    assertThat(Catalog.JOURNAL_WORKLOADS).allMatch(kind -> sweep.counts().containsKey(kind.name()));
    assertThat(sweep.counts()).containsKeys(EntityWorkload.TIMED_OUT, EntityWorkload.REFUSED);
  }

  @Test
  @Tag("sweep")
  void durable_states_projections_and_the_kept_log_keep_all_promises() throws Exception {
    // These have a large ledger, and neither a full disk nor the autopilot.
    Sweep sweep = Sweep.of(30_055, 2, THREADS, false);
    sweep.requirePassed();
    assertThat(sweep.counts().keySet())
        .containsAll(Catalog.namesOfStateSeeds())
        .contains(AbsenceOperation.CAUGHT_UP);
  }

  @Test
  @Tag("sweep")
  void sleeping_groups_keep_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_SLEEP_SEED, 3, THREADS, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKeys(IdleGroups.FAULT_IN_SLEEP, IdleGroups.LEADER_LOST);
    assertThat(sweep.counts()).containsKey(IdleClients.SERVED);
  }

  @Test
  @Tag("sweep")
  void spreading_leaders_keeps_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_SPREAD_SEED, 1, THREADS, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKey(IdleGroups.UNEVEN_LEADERS);
  }

  @Test
  @Tag("sweep")
  void groups_that_wait_for_their_turns_keep_all_promises() throws Exception {
    Sweep sweep = Sweep.of(CrowdWorkload.FIRST_SEED, 1, THREADS, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKey(CrowdWorkload.KIND.name());
  }

  @Test
  @Tag("sweep")
  void a_journal_with_partitions_keeps_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_PARTITION_SEED, 1, THREADS, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKey(Catalog.PARTITIONED_ENTITIES.name());
  }

  @Test
  @Tag("extended")
  @Timeout(value = 12, unit = TimeUnit.HOURS) // the number of seeds is an option
  void many_seeds_keep_all_promises_and_reach_every_situation() throws Exception {
    Sweep sweep = Sweep.of(FIRST, SEEDS, THREADS, KEEPS_GOING);
    System.out.printf("product: %d seeds, %d steps, %s%n", SEEDS, sweep.steps(), sweep.counts());
    sweep.requirePassed();
    QualityFigures.of("The whole product").add("seeds", SEEDS).add("steps", sweep.steps()).write();
    if (SEEDS >= SEEDS_FOR_COVERAGE) {
      assertThat(sweep.neverReached()).as("never reached").isEmpty();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.seed", matches = "-?\\d+")
  void replay() {
    Run.Result result = Run.of(Long.getLong("raft.seed", 0));
    System.out.println(result.report());
    assertThat(result.violated()).isNull();
  }
}
