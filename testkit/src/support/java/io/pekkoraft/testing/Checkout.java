package io.pekkoraft.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the project's files, however deeply the running module is nested in the checkout. */
public final class Checkout {
  /** The absolute path of the directory that holds the root POM. */
  public static final Path ROOT = find();

  private Checkout() {}

  /** Resolves a path against {@link #ROOT}. */
  public static Path file(String path) {
    return ROOT.resolve(path);
  }

  private static Path find() {
    Path start = Path.of("").toAbsolutePath();
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      if (Files.isDirectory(directory.resolve("testkit/src/support"))) {
        return directory;
      }
    }
    throw new IllegalStateException("the working directory is outside the checkout: " + start);
  }
}
