package io.pekkoraft.bench;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The emulated durations of a disk flush and of a network round trip. The C library {@code
 * delays.c} imposes them on the processes that preload it.
 */
record Delays(double flushMillis, double roundTripMillis) {
  static final Delays NONE = new Delays(0, 0);

  /**
   * Compiles the library into a directory, and returns the command-line prefix that makes a process
   * preload it.
   */
  List<String> install(Path directory) throws IOException {
    if (equals(NONE)) {
      return List.of();
    }
    Path source = directory.resolve("delays.c");
    Path library = directory.resolve("delays.so");
    try (InputStream text = Objects.requireNonNull(Delays.class.getResourceAsStream("delays.c"))) {
      Files.copy(text, source);
    }
    try {
      Program.of("gcc", "-O2", "-Wall", "-shared", "-fPIC", "-pthread", "-o", library, source)
          .with("-DFLUSH_NANOS=" + Math.round(flushMillis * 1e6))
          .with("-DONE_WAY_NANOS=" + Math.round(roundTripMillis * 1e6 / 2))
          .output();
    } catch (RuntimeException | AssertionError e) {
      throw new IllegalStateException("delays need Linux with gcc and glibc's headers: " + e, e);
    }
    return List.of("env", "LD_PRELOAD=" + library);
  }

  /**
   * Fails if a result is faster than the delays allow. This can happen because Linux prints only a
   * warning when it cannot preload the library.
   */
  void check(LoadResult result) {
    if (result.p50Millis() < flushMillis + roundTripMillis) {
      throw new IllegalStateException(
          "a write took less than one flush and one round trip, so the delays are not in force."
              + " Choose a --directory that has no spaces in its path and allows programs to run");
    }
  }

  String describe() {
    return equals(NONE)
        ? "No delays are emulated."
        : "Flushes of %s ms and round trips of %s ms are emulated."
            .formatted(flushMillis, roundTripMillis);
  }
}
