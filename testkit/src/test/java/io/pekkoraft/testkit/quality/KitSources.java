package io.pekkoraft.testkit.quality;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads the main and test sources of the test kit. */
public final class KitSources {
  private KitSources() {}

  /**
   * Returns the source of a class.
   *
   * @param name the simple name, optionally with its parent directories, as in {@code
   *     engine/Simulator}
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
