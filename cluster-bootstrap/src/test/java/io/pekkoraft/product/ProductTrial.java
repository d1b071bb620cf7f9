package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of the whole product, as a trial for mutants. */
public final class ProductTrial implements LongFunction<@Nullable String> {
  private static final String NO = "no ";

  /**
   * @return null if the run has passed; otherwise a line with the violated invariant, and then the
   *     report
   */
  @Override
  public @Nullable String apply(long seed) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Pekko makes many things from class names, and has to find those of the mutant.
    thread.setContextClassLoader(ProductTrial.class.getClassLoader());
    try {
      Run.Result result = Run.of(seed);
      return result.violated() == null ? null : result.violated() + "\n" + result.report();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /**
   * Those of {@code count} seeds whose mix has all that is needed. They begin at 1, or at the first
   * seed of a later range if only that can meet a need. Those with the fewest groups come first,
   * because they are the quickest to run.
   *
   * @param needs each is a name from the {@link Catalog} or of a {@link Group}, {@code A or B}, or
   *     {@code no A}
   */
  public static LongStream seedsWith(List<String> needs, long count) {
    long first = needs.stream().mapToLong(ProductTrial::firstSeedWith).max().orElse(1);
    return LongStream.range(first, first + count)
        .mapToObj(Mix::new)
        .filter(mix -> needs.stream().allMatch(need -> isMet(need, drawn(mix))))
        .sorted(Comparator.comparingInt(mix -> mix.groups.size()))
        .mapToLong(mix -> mix.seed);
  }

  private static List<String> drawn(Mix mix) {
    List<String> names = new ArrayList<>(mix.names());
    mix.groups.forEach(group -> names.add(group.name()));
    mix.operations.forEach(operation -> names.add(operation.name()));
    mix.faults.forEach(fault -> names.add(fault.name()));
    return names;
  }

  private static boolean isMet(String need, List<String> drawn) {
    if (need.startsWith(NO)) {
      return !isMet(need.substring(NO.length()), drawn);
    }
    return Stream.of(need.split(" or ", -1)).anyMatch(drawn::contains);
  }

  private static long firstSeedWith(String need) {
    boolean isNegated = need.startsWith(NO);
    String[] names = need.substring(isNegated ? NO.length() : 0).split(" or ", -1);
    long first = Stream.of(names).mapToLong(Catalog::firstSeedWith).min().orElseThrow();
    return isNegated ? 1 : first;
  }
}
