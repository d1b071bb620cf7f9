package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.TracedStorage.Faults;
import java.io.IOException;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for mutation tests of the write-ahead log. It runs a seeded workload, checks the
 * log after a simulated power loss at each disk call, and returns a description of the first
 * violation, or null.
 */
public final class CrashPointTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    try {
      new CrashPoints().imagesOf(seed, Faults.NONE);
      return null;
    } catch (AssertionError | RuntimeException noticed) {
      Throwable cause = Objects.requireNonNullElse(noticed.getCause(), noticed);
      return cause.toString();
    } catch (IOException failure) {
      return failure.toString();
    }
  }
}
