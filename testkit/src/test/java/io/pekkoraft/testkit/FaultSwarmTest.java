package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Random runs under faults. {@code -Draft.swarm.seeds=N} sets the number of seeds, {@code
 * -Draft.seed.first=S} the first seed, and {@code -Draft.minutes=M} a duration. {@code
 * -Draft.seed.step=8} runs every eighth seed. Clients read continuously in seeds 6, 14, 22 and so
 * on, so a step of 8 from seed 6 selects only those runs.
 */
@Tag("slow")
class FaultSwarmTest {
  /** The number of seeds needed for every class of faults to occur often enough. */
  private static final int ENOUGH_SEEDS = 600;

  private static final int SEEDS = Integer.getInteger("raft.swarm.seeds", ENOUGH_SEEDS);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final int MINUTES = Integer.getInteger("raft.minutes", 0);
  private static final int SAMPLE = Math.max(8, SEEDS / 100);

  /**
   * The number of seeds in the short sweep. A sweep consists of one run for each seed in a range.
   */
  private static final int SHORT_SWEEP_SEEDS = 160;

  /**
   * How often each class of faults must occur in a full sweep. Longer sweeps need one occurrence
   * per {@link #SEEDS_PER_OCCURRENCE} seeds.
   */
  private static final int MIN_OCCURRENCES = 10;

  private static final int SEEDS_PER_OCCURRENCE = 50;

  private static final long ENOUGH_READS = 200_000;

  private static final double NANOS_PER_HOUR = 3.6e12;

  @Test
  @Tag("sweep")
  void in_a_short_sweep_random_faults_break_no_invariant_and_the_group_recovers()
      throws InterruptedException {
    new SeedRuns(FIRST, SHORT_SWEEP_SEEDS, 0).run();
  }

  /**
   * The full sweep also checks that each class of faults occurs often enough. It needs only time,
   * and {@code .ci/extended processes} runs it.
   */
  @Test
  @Tag("extended")
  @Timeout(value = 30, unit = TimeUnit.HOURS) // the default seeds take two minutes
  void random_faults_break_no_invariant_and_the_group_recovers() throws InterruptedException {
    SeedRuns runs = new SeedRuns(FIRST, SEEDS, TimeUnit.MINUTES.toNanos(MINUTES));
    runs.run();
    Counters counters = runs.counters();
    System.out.println(counters);
    QualityFigures.of("Protocol simulation, all faults")
        .add("seeds", runs.seeds())
        .add("simulated cluster-hours", runs.virtualNanos() / NANOS_PER_HOUR)
        .add("events, each followed by all invariant checks", runs.events())
        .add("operations checked by the order oracle", runs.operations())
        .add(
            "reads checked against their consistency levels",
            counters.get(Counters.Kind.READ_ANSWERED))
        .add("classes of faults, each at least 10 times", classes(counters))
        .add("violations", 0)
        .add("events per second and thread, on a shared machine", runs.rate())
        .write();
    if (runs.seeds() < ENOUGH_SEEDS) {
      return; // too few seeds to cover every class of faults
    }
    assertThat(counters.get(Counters.Kind.READ_ANSWERED)).isGreaterThan(ENOUGH_READS);
    long enough = Math.max(MIN_OCCURRENCES, runs.seeds() / SEEDS_PER_OCCURRENCE);
    for (FaultModel.Row row : FaultModel.ROWS) {
      for (Enum<?> counter : row.counters()) {
        assertThat(counters.get(counter))
            .as("the count of %s, for the fault %s", counter, row.fault())
            .isGreaterThanOrEqualTo(enough);
      }
    }
    for (Counters.Kind situation : FaultModel.SITUATIONS) {
      assertThat(counters.get(situation))
          .as("how often: %s", situation)
          .isGreaterThanOrEqualTo(enough);
    }
  }

  private static long classes(Counters counters) {
    return FaultModel.ROWS.stream()
        .flatMap(row -> row.counters().stream())
        .distinct()
        .filter(counter -> counters.get(counter) >= MIN_OCCURRENCES)
        .count();
  }

  @Test
  void a_seed_gives_the_same_run_every_time() {
    for (long seed = FIRST; seed < FIRST + SAMPLE; seed++) {
      FaultSwarm.Result first = FaultSwarm.run(seed, SwarmCommand.replay(seed));
      FaultSwarm.Result again = FaultSwarm.run(seed, SwarmCommand.replay(seed));
      assertThat(again.traceHash()).as("seed %s", seed).isEqualTo(first.traceHash());
      assertThat(again.events()).isEqualTo(first.events());
    }
    QualityFigures.of("Replay of plans").add("seeds run twice, bit-identical", SAMPLE).write();
  }

  @Test
  void a_printed_plan_parses_to_an_equal_plan() {
    for (long seed = FIRST; seed < FIRST + 20; seed++) {
      Plan plan = Plan.of(seed);
      assertThat(Plan.parse(plan.toString())).isEqualTo(plan);
    }
  }

  @Test
  void plans_that_once_failed_now_pass() throws IOException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/swarm/failures.txt"));
    List<String> plans = lines.stream().filter(line -> !line.startsWith("#")).toList();
    for (String text : plans) {
      Plan plan = Plan.parse(text);
      FaultSwarm.run(plan, SwarmCommand.replay(plan), simulation -> {});
    }
    QualityFigures.of("Recorded failures").add("plans that once failed", plans.size()).write();
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.seed", matches = "-?\\d+")
  void replay() {
    long seed = Long.getLong("raft.seed", 0);
    System.out.println(FaultSwarm.run(seed, SwarmCommand.replay(seed)));
  }

  /**
   * Replays the plan in {@code -Draft.plan}. The value is a plan, or the name of a file that holds
   * one.
   */
  @Test
  @EnabledIfSystemProperty(named = "raft.plan", matches = ".+")
  void replay_plan() throws IOException {
    String text = System.getProperty("raft.plan", "");
    Plan plan = Plan.parse(text.startsWith("seed=") ? text : Files.readString(Path.of(text)));
    System.out.println(FaultSwarm.run(plan, SwarmCommand.replay(plan), simulation -> {}));
  }
}
