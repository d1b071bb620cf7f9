package io.pekkoraft.testkit.junit;

import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** Selects a test's seeds. System properties override the values of the annotation. */
final class Seeds {

  private Seeds() {}

  /**
   * @throws ExtensionConfigurationException if a property is not a number, or the number of seeds
   *     is less than 1
   */
  static LongStream wanted(int annotated, long firstAnnotated) {
    Long only = property("raft.seed");
    if (only != null) {
      return LongStream.of(only);
    }
    Long first = property("raft.seed.first");
    Long seeds = property("raft.seeds");
    long from = first != null ? first : firstAnnotated;
    long count = seeds != null ? seeds : annotated;
    if (count < 1) {
      throw new ExtensionConfigurationException("a test needs 1 seed or more, not " + count);
    }
    return LongStream.range(from, from + count);
  }

  static @Nullable Long property(String name) {
    String value = System.getProperty(name);
    try {
      return value == null ? null : Long.valueOf(value.strip());
    } catch (NumberFormatException e) {
      throw new ExtensionConfigurationException(
          "-D" + name + "=" + value + " is not a number; an example is -Draft.seed=17", e);
    }
  }
}
