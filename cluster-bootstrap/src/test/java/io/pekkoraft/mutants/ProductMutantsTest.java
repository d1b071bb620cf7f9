package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.product.ProductTrial;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The random test of the whole product finds each mutant of {@link Trial#PRODUCT}. A seed counts if
 * it violates an invariant that the mutant {@link Mutant#breaks}, and passes without the mutant.
 *
 * <p>The recorded seed is tried first. Almost any change of timing gives a seed another run, so the
 * search then goes on with the ordinary seeds that draw what the mutant {@link Mutant#needs}. The
 * options are:
 *
 * <ul>
 *   <li>{@code -Draft.mutants.record=true}: records the new seeds, and prints their reports
 *   <li>{@code -Draft.mutants.only=P03,P1}: only the mutants whose names begin with one of these
 *   <li>{@code -Draft.mutants.seeds=N}: how many seeds are tried for a mutant
 * </ul>
 */
@ExtendWith(QuietLog.class)
@Tag("sweep")
@Tag("mutants")
class ProductMutantsTest {
  private static final long CANDIDATES = 2_000;
  private static final int TRIES = Integer.getInteger("raft.mutants.seeds", 60);
  private static final boolean RECORDS = Boolean.getBoolean("raft.mutants.record");

  private final Hunt hunt = new Hunt();
  private final Map<Long, Boolean> passesUnchanged = new HashMap<>();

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
    LongFunction<@Nullable String> trial = hunt.loader(mutant).newTrial(Trial.PRODUCT);
    int tried = 0;
    for (long seed : seeds(mutant, known)) {
      tried++;
      String failure = trial.apply(seed);
      if (failure == null) {
        continue;
      }
      String violated = failure.lines().findFirst().orElseThrow();
      if (!Mutant.list(mutant.breaks()).contains(violated)) {
        System.out.printf("%s: this is another symptom, and does not count: %s%n", mutant, failure);
      } else if (!passesUnchanged.computeIfAbsent(seed, ProductMutantsTest::passes)) {
        System.out.printf("%s: seed %d also fails without the mutant%n", mutant, seed);
      } else {
        boolean isNew = known == null || known.seed() != seed || !known.by().equals(violated);
        System.out.printf(
            "%s: found by seed %d, %s%n", mutant, seed, isNew ? "at try " + tried : "as recorded");
        if (isNew && RECORDS) {
          System.out.println(failure);
          Records.write(Map.of(mutant, new Hunt.Catch(seed, tried, violated)), MutantsTest.all());
        }
        return true;
      }
    }
    return false;
  }

  private static boolean passes(long seed) {
    String failure = new ProductTrial().apply(seed);
    if (failure != null) {
      System.out.println(failure);
    }
    return failure == null;
  }

  private static Set<Long> seeds(Mutant mutant, Hunt.@Nullable Catch known) {
    Set<Long> seeds = new LinkedHashSet<>();
    if (known != null) {
      seeds.add(known.seed());
    }
    ProductTrial.seedsWith(mutant.needs(), CANDIDATES).limit(TRIES).forEach(seeds::add);
    return seeds;
  }
}
