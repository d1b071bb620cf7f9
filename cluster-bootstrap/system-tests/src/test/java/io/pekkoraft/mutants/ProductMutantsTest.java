package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.product.ProductTrial;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The random test of the whole product finds each mutant of {@link Trial#PRODUCT}. A run counts if
 * it violates an invariant that the mutant {@link Mutant#breaks}. A run that also fails without the
 * mutant has found a fault of the product, and fails this test.
 *
 * <p>The recorded seed is tried first, with its recorded features. Almost any change of timing
 * gives a seed another run, so the search then goes on with a few other seeds for these features,
 * and then with the ordinary seeds that draw what the mutant {@link Mutant#needs}. The options are:
 *
 * <ul>
 *   <li>{@code -Draft.mutants.record=true}: records the new seeds, and prints their reports
 *   <li>{@code -Draft.mutants.only=P03,P1}: only the mutants whose names begin with one of these
 *   <li>{@code -Draft.mutants.seeds=N}: how many seeds are tried for a mutant
 * </ul>
 */
@ExtendWith(QuietLog.class)
@Tag("mutants")
class ProductMutantsTest {
  private static final long CANDIDATES = 2_000;
  private static final int TRIES = Integer.getInteger("raft.mutants.seeds", 60);
  private static final boolean RECORDS = Boolean.getBoolean("raft.mutants.record");

  private final Hunt hunt = new Hunt();

  private record Candidate(long seed, String features) {}

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // minutes, unless the recorded seeds are outdated
  void the_random_test_finds_every_mutant_of_the_product() throws IOException {
    Map<String, Hunt.Catch> recorded = Records.read();
    List<Mutant> missed = new ArrayList<>();
    for (Mutant mutant : MutantsTest.selected()) {
      if (mutant.trial() == Trial.PRODUCT && !isFound(mutant, recorded.get(mutant.id()))) {
        missed.add(mutant);
      }
    }
    assertThat(missed).as("not found within %d seeds", TRIES).isEmpty();
  }

  private boolean isFound(Mutant mutant, Hunt.@Nullable Catch known) throws IOException {
    @SuppressWarnings("unchecked") // a ProductTrial of the mutant's loader
    BiFunction<Long, String, @Nullable String> trial =
        (BiFunction<Long, String, @Nullable String>) hunt.loader(mutant).newTrial(Trial.PRODUCT);
    int tried = 0;
    for (Candidate run : candidates(mutant, known)) {
      tried++;
      String failure = trial.apply(run.seed, run.features);
      if (failure == null) {
        continue;
      }
      hunt.requirePassesUnchanged(
          run.toString(), () -> new ProductTrial().apply(run.seed, run.features));
      String violated = failure.lines().findFirst().orElseThrow();
      if (!Mutant.list(mutant.breaks()).contains(violated)) {
        System.out.printf("%s: this is another symptom, and does not count: %s%n", mutant, failure);
        continue;
      }
      Hunt.Catch found = new Hunt.Catch(run.seed, tried, violated, run.features);
      boolean isNew = !found.equals(known);
      System.out.printf(
          "%s: found by seed %d, %s%n",
          mutant, run.seed, isNew ? "at try " + tried : "as recorded");
      if (isNew && RECORDS) {
        System.out.println(failure);
        Records.write(Map.of(mutant, found), MutantsTest.all());
      }
      return true;
    }
    return false;
  }

  private static Set<Candidate> candidates(Mutant mutant, Hunt.@Nullable Catch known) {
    Set<Candidate> runs = new LinkedHashSet<>();
    if (known != null) {
      runs.add(new Candidate(known.seed(), known.features()));
      for (long seed = 1; seed <= TRIES / 5; seed++) {
        runs.add(new Candidate(seed, known.features()));
      }
    }
    ProductTrial.seedsWith(mutant.needs(), CANDIDATES)
        .limit(TRIES)
        .forEach(seed -> runs.add(new Candidate(seed, ProductTrial.featuresOf(seed))));
    return runs;
  }
}
