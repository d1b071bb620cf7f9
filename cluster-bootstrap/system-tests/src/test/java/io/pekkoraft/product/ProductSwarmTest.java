package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pekkoraft.testkit.fullstack.QuietLog;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/**
 * The whole product under random workloads, operations and faults. {@link FixedSweep} has the seeds
 * that every commit runs. The options are:
 *
 * <ul>
 *   <li>{@code -Draft.seed.first=N} and {@code -Draft.product.seeds=M}: the seeds of the sweep
 *   <li>{@code -Draft.threads=N}: how many seeds run at a time
 *   <li>{@code -Draft.seed=S}: replays one seed; {@code -Draft.fullstack.log=true} adds the log
 *   <li>{@code -Draft.features=A,B}: the features, faults and operations of that replay, in place
 *       of those that the seed draws
 * </ul>
 */
@ExtendWith(QuietLog.class)
class ProductSwarmTest {
  private static final int SEEDS = Integer.getInteger("raft.product.seeds", 100);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final int THREADS = Integer.getInteger("raft.threads", 1);

  /** Fewer seeds may miss a rare situation by chance. */
  private static final int SEEDS_FOR_SITUATIONS = 500;

  @Test
  void a_small_run_keeps_all_promises_and_is_repeated_from_what_it_prints() {
    Mix mix = Mix.parse(30, "THREE_MEMBERS,NO_FOURTH,commands,reads,kill,lost disk");
    Run.Result result = Run.of(mix);
    assertThat(result.violated()).as(result.report()).isNull();
    assertThat(result.report()).contains("-Draft.seed=30", "-Draft.features='" + mix + "'");
    assertThat(Run.of(Mix.parse(30, mix.toString()))).isEqualTo(result);
  }

  @Test
  @Tag("sweep")
  void a_seed_with_many_features_gives_the_same_run_every_time() {
    Mix mix = Draw.of(66);
    assertThat(mix.features()).contains("STRUCTURES", DowningWorkload.KIND.name());
    assertThat(Run.of(mix)).isEqualTo(Run.of(mix));
  }

  @Test
  @Tag("sweep")
  void the_log_does_not_change_a_run() {
    Mix mix =
        Mix.parse(1, "THREE_MEMBERS,NO_FOURTH,JOURNAL,commands,entities,orderly restart,move");
    Run.Result quiet = Run.of(mix);
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level before = root.getLevel();
    root.setLevel(Level.DEBUG);
    try {
      assertThat(Run.of(mix)).usingRecursiveComparison().ignoringFields("hash").isEqualTo(quiet);
    } finally {
      root.setLevel(before);
    }
  }

  /** The hash covers the bytes of events, and those have a UUID that Pekko draws by itself. */
  @Test
  @Tag("sweep")
  void a_seed_with_entities_gives_the_same_run_every_time_apart_from_its_hash() {
    Mix mix = Draw.of(24637);
    assertThat(mix.features()).contains("entities", DowningWorkload.KIND.name());
    assertThat(Run.of(mix))
        .usingRecursiveComparison()
        .ignoringFields("hash")
        .isEqualTo(Run.of(mix));
  }

  @Test
  @Tag("sweep")
  void a_sole_founder_that_loses_its_disk_returns_to_a_partition_that_was_repaired() {
    String features =
        "GROWN_FROM_ONE,NO_FOURTH,JOURNAL,commands,repair of a partition,unreachable replacement";
    runUntilTheStoryHas("(?s)is to be repaired.*a leads a second group", features);
  }

  @Test
  @Tag("sweep")
  void a_group_that_is_recovered_from_several_directories_begins_with_the_survivors_store() {
    runUntilTheStoryHas(
        "(?s)recover from \\[\\w, \\w](?!.*(is refused|the operator restarts))",
        "THREE_MEMBERS,VOTER,DURABLE_STATE,commands,reads,lost majority");
  }

  /** Tries seeds until one reaches a situation. All of them have to pass. */
  private static void runUntilTheStoryHas(String regex, String features) {
    Pattern situation = Pattern.compile(regex);
    for (long seed = 0; seed < 100; seed++) {
      Run.Result result = Run.of(Mix.parse(seed, features));
      assertThat(result.violated()).as(result.report()).isNull();
      if (situation.matcher(result.report()).find()) {
        return;
      }
    }
    throw new AssertionError("no run of " + features + " has reached " + regex);
  }

  @Test
  @Tag("extended")
  @Tag("seeds")
  @Timeout(value = 12, unit = TimeUnit.HOURS) // the number of seeds is an option
  void many_seeds_keep_all_promises_and_combine_all_pairs_of_features() throws Exception {
    Sweep sweep = new Sweep();
    sweep.run(LongStream.range(FIRST, FIRST + SEEDS), THREADS);
    sweep.runMissingPairs(FIRST + SEEDS);
    System.out.printf(
        "product: %d seeds from %d, %d steps, %s%n",
        sweep.seeds(), FIRST, sweep.steps(), sweep.counts());
    sweep.requirePassed();
    QualityFigures.of("The whole product")
        .add("seeds", sweep.seeds())
        .add("steps", sweep.steps())
        .write();
    assertThat(sweep.coverage().missing()).as("pairs that never occurred").isEmpty();
    if (SEEDS >= SEEDS_FOR_SITUATIONS) {
      assertThat(sweep.counts().keySet())
          .containsAll(Catalog.EVENTS)
          .containsAll(Stream.of(Situation.values()).map(Situation::name).toList());
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.seed", matches = "-?\\d+")
  void replay() {
    long seed = Long.getLong("raft.seed", 0);
    String features = System.getProperty("raft.features");
    Run.Result result = Run.of(features == null ? Draw.of(seed) : Mix.parse(seed, features));
    System.out.println(result.report());
    assertThat(result.violated()).isNull();
  }
}
