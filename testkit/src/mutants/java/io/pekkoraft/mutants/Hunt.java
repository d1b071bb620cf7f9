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
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts mutants to their trials. Whatever fails with a mutant has to pass without it. */
final class Hunt {
  private final MutantCompiler compiler =
      new MutantCompiler(System.getProperty("java.class.path", ""));
  private final List<Path> more = Modules.all("target/test-classes");
  private final MutantLoader unchanged = new MutantLoader(Map.of(), more);
  private final Set<String> passedUnchanged = new HashSet<>();

  /**
   * @param seed that noticed it
   * @param tried how many seeds were tried, this one included
   * @param by the invariant that was violated, or what was thrown
   * @param features those of the run, for {@link Trial#PRODUCT}; otherwise empty
   */
  record Catch(long seed, int tried, String by, String features) {}

  /**
   * A loader of all classes of this project, in which those that the mutant changes are changed.
   */
  MutantLoader loader(Mutant mutant) throws IOException {
    return new MutantLoader(compiler.compile(mutant), more);
  }

  /**
   * Hunts these mutants on {@code raft.threads} threads, and returns the catches in their order.
   *
   * @throws AssertionError after all have run, with each one that was not caught or could not run
   */
  Map<Mutant, Catch> catchAll(List<Mutant> mutants, Function<Mutant, List<Long>> seeds)
      throws InterruptedException {
    ExecutorService workers = Executors.newFixedThreadPool(Integer.getInteger("raft.threads", 2));
    try {
      Map<Mutant, Future<@Nullable Catch>> hunts = new LinkedHashMap<>();
      mutants.forEach(one -> hunts.put(one, workers.submit(() -> hunt(one, seeds.apply(one)))));
      Map<Mutant, Catch> caught = new LinkedHashMap<>();
      List<String> problems = new ArrayList<>();
      for (Map.Entry<Mutant, Future<@Nullable Catch>> hunt : hunts.entrySet()) {
        try {
          Catch found = hunt.getValue().get();
          if (found == null) {
            problems.add(hunt.getKey() + ": not caught");
          } else {
            caught.put(hunt.getKey(), found);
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

  /**
   * Tries seeds in order, or the tests that the mutant names.
   *
   * @return null if none of them notices anything
   * @throws AssertionError if the one that does also fails without the mutant
   */
  @Nullable Catch hunt(Mutant mutant, List<Long> seeds) throws IOException {
    if (mutant.trial() == Trial.TESTS) {
      return byTests(mutant);
    }
    LongFunction<@Nullable String> trial = newTrial(loader(mutant), mutant.trial());
    int tried = 0;
    for (long seed : seeds) {
      tried++;
      String noticed = trial.apply(seed);
      if (noticed != null) {
        requirePassesUnchanged(
            "seed " + seed + " of " + mutant.trial(),
            () -> newTrial(unchanged, mutant.trial()).apply(seed));
        return new Catch(seed, tried, noticed, "");
      }
    }
    return null;
  }

  @SuppressWarnings("unchecked") // as Trial says
  private static LongFunction<@Nullable String> newTrial(MutantLoader loader, Trial trial) {
    return (LongFunction<@Nullable String>) loader.newTrial(trial);
  }

  /** As if each were a seed. */
  private @Nullable Catch byTests(Mutant mutant) throws IOException {
    ClassLoader changed = loader(mutant);
    int tried = 0;
    for (String test : mutant.tests()) {
      tried++;
      if (NamedTests.failure(changed, test) != null) {
        requirePassesUnchanged(test, () -> NamedTests.failure(unchanged, test));
        String name = test.substring(test.lastIndexOf('.', test.indexOf('#')) + 1);
        return new Catch(tried, tried, "`" + name + "`", "");
      }
    }
    return null;
  }

  /**
   * Makes each such run once, and one at a time, because they share their classes.
   *
   * @param failure runs the unchanged code, and returns null if that passes
   */
  synchronized void requirePassesUnchanged(String run, Supplier<@Nullable String> failure) {
    if (!passedUnchanged.contains(run)) {
      String noticed = failure.get();
      if (noticed != null) {
        throw new AssertionError(run + " also fails without the mutant: " + noticed);
      }
      passedUnchanged.add(run);
    }
  }
}
