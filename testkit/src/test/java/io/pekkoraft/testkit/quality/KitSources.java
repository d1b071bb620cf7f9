package io.pekkoraft.testkit.quality;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The sources of the test kit: of what it offers, and of what only tests this project. */
public final class KitSources {
  private KitSources() {}

  /**
   * The source of a class.
   *
   * @param name its simple name, which may follow the last parts of its package, with slashes
   */
  public static String of(String name) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src"))) {
      return Files.readString(
          files
              .filter(file -> file.endsWith(name + ".java"))
              .findFirst()
              .orElseThrow(() -> new NoSuchFileException(name + ".java")));
    }
  }
}
