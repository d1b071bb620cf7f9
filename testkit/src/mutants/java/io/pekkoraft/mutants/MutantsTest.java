package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Every mutant is caught: by the tests that it names or the seed that is recorded for it, and on
 * demand afresh, from seed 1 on: {@code -Draft.mutants=afresh}. With {@code
 * -Draft.mutants.record=true} besides, what was found is recorded. {@code -Draft.mutants.only=M06}
 * looks at those alone whose names begin with one of these, parted by commas; what is recorded of
 * others stays. The seeds of {@link Trial#PRODUCT} are left to {@code ProductMutantsTest}.
 */
@ExtendWith(QuietLog.class)
@Tag("mutants")
class MutantsTest {
  private static final int SEEDS = Integer.getInteger("raft.mutants.seeds", 200);
  private static final int MEDIAN = 50;

  private static final List<String> ONLY =
      List.of(System.getProperty("raft.mutants.only", "").split(",", -1));

  private static final List<Long> FIRST_SEEDS = LongStream.rangeClosed(1, SEEDS).boxed().toList();

  private final Hunt hunt = new Hunt();

  @BeforeEach
  void some_are_selected() throws IOException {
    assertThat(selected()).isNotEmpty();
  }

  static List<Mutant> selected() throws IOException {
    return all().stream().filter(MutantsTest::isSelected).toList();
  }

  static boolean isSelected(Mutant mutant) {
    return ONLY.stream().anyMatch(mutant.id()::startsWith);
  }

  static List<Mutant> all() throws IOException {
    return Mutant.readAll(Path.of("src/test/resources/mutants"));
  }

  private static List<Mutant> ofRandomTests() throws IOException {
    return selected().stream()
        .filter(mutant -> mutant.trial() != Trial.TESTS && mutant.trial() != Trial.PRODUCT)
        .toList();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void every_mutant_that_names_its_tests_is_caught_by_them() throws Exception {
    List<Mutant> mutants =
        selected().stream()
            .filter(mutant -> mutant.trial() == Trial.TESTS || !mutant.tests().isEmpty())
            .map(mutant -> mutant.on(Trial.TESTS))
            .toList();
    hunt.catchAll(mutants, mutant -> List.of());
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // minutes, unless many recorded seeds are outdated
  @DisabledIfSystemProperty(named = "raft.mutants", matches = "afresh")
  void every_mutant_is_caught_by_the_seed_recorded_for_it() throws Exception {
    Map<String, Hunt.Catch> recorded = Records.read();
    hunt.catchAll(ofRandomTests(), mutant -> beginningWith(recorded.get(mutant.id())))
        .forEach(
            (mutant, c) -> {
              Hunt.Catch known = recorded.get(mutant.id());
              if (known == null || known.seed() != c.seed()) {
                System.out.printf(
                    "%s was recorded with %s; now seed %d catches it: record it again%n",
                    mutant, known, c.seed());
              }
            });
  }

  /** The other seeds follow, because the simulator may have changed since the recording. */
  private static List<Long> beginningWith(Hunt.@Nullable Catch known) {
    return known == null
        ? FIRST_SEEDS
        : Stream.concat(Stream.of(known.seed()), FIRST_SEEDS.stream()).distinct().toList();
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  @EnabledIfSystemProperty(named = "raft.mutants", matches = "afresh")
  void every_mutant_is_found_afresh_within_200_seeds_and_half_of_them_within_50() throws Exception {
    Map<Mutant, Hunt.Catch> caught = hunt.catchAll(ofRandomTests(), mutant -> FIRST_SEEDS);
    System.out.println(Records.plain(caught));
    if (Boolean.getBoolean("raft.mutants.record")) {
      Records.write(caught, all());
    }
    assertThat(Records.median(caught)).isLessThanOrEqualTo(MEDIAN);
  }
}
