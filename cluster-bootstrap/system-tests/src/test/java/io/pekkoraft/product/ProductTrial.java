package io.pekkoraft.product;

import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product's random test with fixed features, to check whether the test detects a mutant (a
 * deliberate bug).
 */
public final class ProductTrial implements LongFunction<@Nullable String> {
  private final List<String> names;

  /**
   * @throws IllegalArgumentException if no seed can draw these features and operations together
   */
  public ProductTrial(String features) {
    Mix mix = Mix.parse(0, features);
    for (Operation operation : mix.operations) {
      if (!operation.fits(mix)) {
        throw new IllegalArgumentException(operation.name() + " does not fit " + mix.features());
      }
    }
    names = mix.names();
  }

  /**
   * @return null if the run has passed; otherwise a line with the violated invariant, and then the
   *     report
   */
  @Override
  public @Nullable String apply(long seed) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Pekko loads many classes by name, and must find the mutated ones.
    thread.setContextClassLoader(ProductTrial.class.getClassLoader());
    try {
      Run.Result result = Run.of(new Mix(seed, names));
      return result.violated() == null ? null : result.violated() + "\n" + result.report();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
