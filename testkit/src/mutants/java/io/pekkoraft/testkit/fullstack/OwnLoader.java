package io.pekkoraft.testkit.fullstack;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sets the context class loader of a trial, so that Pekko loads the mutant's classes by name. */
final class OwnLoader {
  private OwnLoader() {}

  static @Nullable String run(Supplier<@Nullable String> trial) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(OwnLoader.class.getClassLoader());
    try {
      return trial.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
