package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.search.KitOptions;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** Selects a test's seeds. System properties override the values of the annotation. */
final class Seeds {

  private Seeds() {}

  /**
   * @throws ExtensionConfigurationException if the number of seeds is less than 1
   */
  static LongStream wanted(int annotated, long firstAnnotated) {
    Long only = KitOptions.number(KitOptions.SEED);
    Long first = KitOptions.number(KitOptions.FIRST_SEED);
    Long seeds = KitOptions.number(KitOptions.SEEDS);
    if (only != null) {
      if (first != null || seeds != null) {
        KitOptions.warn(
            "-Draft.seed runs one seed, so -Draft.seeds and -Draft.seed.first have no effect.");
      }
      return LongStream.of(only);
    }
    long from = first != null ? first : firstAnnotated;
    long count = seeds != null ? seeds : annotated;
    if (count < 1) {
      throw new ExtensionConfigurationException("a test needs 1 seed or more, not " + count);
    }
    return LongStream.range(from, from + count);
  }
}
