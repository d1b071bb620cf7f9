package io.pekkoraft.product;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** One run of the whole product, as a trial for mutants: null, or the violated invariant. */
public final class ProductTrial implements LongFunction<@Nullable String> {

  /** Pekko makes many things from class names, and has to find those of the mutant. */
  @Override
  public @Nullable String apply(long seed) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ProductTrial.class.getClassLoader());
    try {
      return Run.of(seed).violated();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
