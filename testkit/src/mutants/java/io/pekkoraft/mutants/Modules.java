package io.pekkoraft.mutants;

import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds files in whichever module of the project has them. */
final class Modules {
  private static final List<Path> ALL = find();

  private Modules() {}

  private static List<Path> find() {
    try (Stream<Path> files =
        Files.find(Checkout.ROOT, 3, (file, attributes) -> file.endsWith("pom.xml"))) {
      return files.map(pom -> pom.resolveSibling("")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns this path in each module in which it exists. */
  static List<Path> all(String path) {
    return ALL.stream().map(module -> module.resolve(path)).filter(Files::exists).toList();
  }

  /**
   * @throws AssertionError unless exactly one module has this path
   */
  static Path one(String path) {
    List<Path> found = all(path);
    if (found.size() != 1) {
      throw new AssertionError("%d modules have %s, not one".formatted(found.size(), path));
    }
    return found.get(0);
  }
}
