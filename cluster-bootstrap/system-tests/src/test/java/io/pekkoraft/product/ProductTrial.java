package io.pekkoraft.product;

import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** One run of the whole product, as a trial for mutants. It takes a seed and its features. */
public final class ProductTrial implements BiFunction<Long, String, @Nullable String> {
  private static final String NO = "no ";

  /**
   * @return null if the run has passed; otherwise a line with the violated invariant, and then the
   *     report
   */
  @Override
  public @Nullable String apply(Long seed, String features) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Pekko makes many things from class names, and has to find those of the mutant.
    thread.setContextClassLoader(ProductTrial.class.getClassLoader());
    try {
      Run.Result result = Run.of(Mix.parse(seed, features));
      return result.violated() == null ? null : result.violated() + "\n" + result.report();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Returns what this seed draws today. */
  public static String featuresOf(long seed) {
    return Draw.of(seed).toString();
  }

  /**
   * @throws IllegalArgumentException if no run can have these features
   */
  public static void requireValid(String features) {
    Mix.parse(0, features);
  }

  /**
   * Those of the first {@code count} seeds whose mix has all that is needed. Those with the fewest
   * groups come first, because they are the quickest to run.
   *
   * @param needs each is a name from the {@link Catalog}, {@code A or B}, or {@code no A}
   */
  public static LongStream seedsWith(List<String> needs, long count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(Draw::of)
        .filter(mix -> needs.stream().allMatch(need -> isMet(need, mix.names())))
        .sorted(Comparator.comparingInt(mix -> mix.groupsAndPartitions().size()))
        .mapToLong(mix -> mix.seed);
  }

  private static boolean isMet(String need, List<String> drawn) {
    if (need.startsWith(NO)) {
      return !isMet(need.substring(NO.length()), drawn);
    }
    List<String> alternatives = List.of(need.split(" or ", -1));
    alternatives.forEach(Catalog::requireKnown);
    return alternatives.stream().anyMatch(drawn::contains);
  }
}
