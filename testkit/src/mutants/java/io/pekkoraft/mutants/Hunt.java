package io.pekkoraft.mutants;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs each {@link Mutant} against the tests that should find it (its {@link Trial}). A run that
 * fails with a mutant must pass without the mutant.
 */
final class Hunt {
  private final MutantCompiler compiler =
      new MutantCompiler(System.getProperty("java.class.path", ""));
  private final List<Path> testClasses = Modules.all("target/test-classes");
  private final MutantLoader unchanged = new MutantLoader(Map.of(), testClasses);
  private final Set<String> passedUnchanged = new HashSet<>();

  /**
   * Describes how a mutant was caught.
   *
   * @param seed the seed that found the mutant
   * @param tried how many seeds were tried, this one included
   * @param by the violated invariant, the exception, or the test that failed
   */
  record Catch(long seed, int tried, String by) {}

  /** Returns a loader of this project's classes with the mutant applied. */
  private MutantLoader loader(Mutant mutant) throws IOException {
    return new MutantLoader(compiler.compile(mutant), testClasses);
  }

  /**
   * Runs the mutants on {@code raft.threads} threads, and returns the results in the same order.
   *
   * @param onCatch is called on those threads, as soon as a mutant is caught
   * @throws AssertionError after all mutants have run, if any was not caught or could not run
   */
  List<Catch> catchAll(
      List<Mutant> mutants, Function<Mutant, List<Long>> seeds, BiConsumer<Mutant, Catch> onCatch)
      throws InterruptedException {
    ExecutorService workers = Executors.newFixedThreadPool(Integer.getInteger("raft.threads", 2));
    try {
      Map<Mutant, Future<@Nullable Catch>> hunts = new LinkedHashMap<>();
      mutants.forEach(one ->
          hunts.put(one, workers.submit(() -> huntAndReport(one, seeds.apply(one), onCatch))));
      List<Catch> caught = new ArrayList<>();
      List<String> problems = new ArrayList<>();
      for (Map.Entry<Mutant, Future<@Nullable Catch>> hunt : hunts.entrySet()) {
        try {
          Catch found = hunt.getValue().get();
          if (found == null) {
            problems.add(hunt.getKey() + ": not caught");
          } else {
            caught.add(found);
          }
        } catch (ExecutionException e) {
          problems.add(hunt.getKey() + ": " + e.getCause());
        }
      }
      if (!problems.isEmpty()) {
        throw new AssertionError(String.join("\n", problems));
      }
      return caught;
    } finally {
      workers.shutdownNow();
    }
  }

  private @Nullable Catch huntAndReport(
      Mutant mutant, List<Long> seeds, BiConsumer<Mutant, Catch> onCatch) throws IOException {
    long begun = System.nanoTime();
    Catch found = hunt(mutant, seeds);
    System.out.printf(
        "%s after %.1f s: %s%n",
        mutant.id(), (System.nanoTime() - begun) / 1e9, found == null ? "not caught" : found);
    if (found != null) {
      onCatch.accept(mutant, found);
    }
    return found;
  }

  /**
   * Tries seeds in order, or the tests that the mutant names.
   *
   * @return null if no run fails
   * @throws AssertionError if the failing run also fails without the mutant
   */
  @Nullable Catch hunt(Mutant mutant, List<Long> seeds) throws IOException {
    if (mutant.trial() == Trial.TESTS) {
      return byTests(mutant);
    }
    LongFunction<@Nullable String> trial = loader(mutant).newTrial(mutant);
    int tried = 0;
    for (long seed : seeds) {
      tried++;
      String noticed = trial.apply(seed);
      if (noticed != null) {
        requirePassesUnchanged(
            "seed %d of %s %s".formatted(seed, mutant.trial(), mutant.features()).strip(),
            () -> unchanged.newTrial(mutant).apply(seed));
        String violated = noticed.lines().findFirst().orElse("");
        if (mutant.violates().isEmpty() || mutant.violates().contains(violated)) {
          return new Catch(seed, tried, violated);
        }
        System.out.printf("%s: seed %d has another symptom: %s%n", mutant.id(), seed, violated);
      }
    }
    return null;
  }

  /**
   * Runs the mutant's tests. These have no seed, so the result holds the position of the failing
   * test in their list instead.
   */
  private @Nullable Catch byTests(Mutant mutant) throws IOException {
    ClassLoader changed = loader(mutant);
    int tried = 0;
    for (String test : mutant.tests()) {
      tried++;
      if (NamedTests.failure(changed, test) != null) {
        requirePassesUnchanged(test, () -> NamedTests.failure(unchanged, test));
        return new Catch(tried, tried, test);
      }
    }
    return null;
  }

  /**
   * Checks that a run passes without the mutant. All runs without a mutant share one class loader,
   * so only one executes at a time. A run that has passed is not repeated.
   *
   * @param failure runs the unchanged code, and returns null if that passes
   */
  private synchronized void requirePassesUnchanged(String run, Supplier<@Nullable String> failure) {
    if (!passedUnchanged.contains(run)) {
      String noticed = failure.get();
      if (noticed != null) {
        throw new AssertionError(run + " also fails without the mutant: " + noticed);
      }
      passedUnchanged.add(run);
    }
  }
}
