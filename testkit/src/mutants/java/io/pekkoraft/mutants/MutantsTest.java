package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A {@link Mutant} is a patch that puts a deliberate bug into the source. Checks that every mutant
 * of this module is found, which means that it makes a test fail. That test is either a seeded
 * random test, or one of the tests that the mutant names, which are called its <em>searches</em>.
 * The options are:
 *
 * <ul>
 *   <li>{@code -Draft.mutants.record=true}: records in the {@link SeedCache} which seed found each
 *       mutant
 *   <li>{@code -Draft.mutants.only=M06,P1}: runs only the mutants whose ids begin with one of these
 *       prefixes
 *   <li>{@code -Draft.mutants.seeds=N}: the last seed to try, in place of {@link Trial#lastSeed}
 *   <li>{@code -Draft.mutants=afresh}: ignores the cache, and checks how many seeds it takes to
 *       find each mutant
 *   <li>{@code -Draft.threads=N}: how many mutants run at a time
 * </ul>
 */
@ExtendWith(QuietLog.class)
@Tag("mutants")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class MutantsTest {
  private static final List<String> ONLY =
      List.of(System.getProperty("raft.mutants.only", "").split(",", -1));

  private final Hunt hunt = new Hunt();
  private final SeedCache cache = SeedCache.open("recorded.tsv");

  /**
   * Detects a misspelled {@code raft.mutants.only}. Each prefix must match a mutant in some module,
   * which need not be this one.
   */
  @BeforeAll
  static void some_module_has_the_selected_mutants() throws IOException {
    List<String> ids = new ArrayList<>();
    for (Path directory : Modules.all(Mutant.DIRECTORY.toString())) {
      Mutant.readAll(directory).forEach(mutant -> ids.add(mutant.id()));
    }
    assertThat(ONLY)
        .allMatch(
            prefix -> ids.stream().anyMatch(id -> id.startsWith(prefix)),
            "is a prefix of some mutant's id");
  }

  private static Stream<Mutant> selected() throws IOException {
    return Mutant.all().stream().filter(one -> ONLY.stream().anyMatch(one.id()::startsWith));
  }

  private static List<Mutant> withSeeds() throws IOException {
    return selected().filter(mutant -> mutant.trial() != Trial.TESTS).toList();
  }

  @Test
  void every_mutant_that_names_a_search_is_found_by_it() throws Exception {
    List<Mutant> mutants =
        selected()
            .filter(mutant -> mutant.trial() == Trial.TESTS || !mutant.tests().isEmpty())
            .map(mutant -> mutant.on(Trial.TESTS))
            .toList();
    hunt.catchAll(mutants, mutant -> List.of(), (mutant, found) -> {});
  }

  @Test
  @DisabledIfSystemProperty(named = "raft.mutants", matches = "afresh")
  void every_mutant_that_names_a_random_test_is_found_by_its_recorded_seed_or_another_seed()
      throws Exception {
    cache.retain(Mutant.all().stream().map(Mutant::id).toList());
    hunt.catchAll(withSeeds(), this::candidates, this::record);
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.mutants", matches = "afresh")
  void every_mutant_is_found_afresh_within_200_seeds_and_half_of_them_within_50() throws Exception {
    List<Long> seeds = LongStream.rangeClosed(1, 200).boxed().toList();
    List<Hunt.Catch> caught = hunt.catchAll(withSeeds(), mutant -> seeds, this::record);
    assertThat(caught)
        .filteredOn(found -> found.tried() > 50)
        .hasSizeLessThanOrEqualTo((caught.size() - 1) / 2);
  }

  private List<Long> candidates(Mutant mutant) {
    return cache.candidates(
        mutant.id(), Integer.getInteger("raft.mutants.seeds", mutant.trial().lastSeed()));
  }

  private void record(Mutant mutant, Hunt.Catch found) {
    cache.record(mutant.id(), found.seed());
  }
}
