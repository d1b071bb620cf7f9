package io.pekkoraft.cli.load;

import io.pekkoraft.cli.command.SignalGuard;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Provides sample keys that every Java installation has: the names of the JDK's roughly 30,000
 * classes.
 */
final class ClassNames {
  private static final String SUFFIX = ".class";

  private ClassNames() {}

  /**
   * Writes the sorted, distinct class names of the running JDK, one per line, and returns their
   * number.
   */
  static int writeTo(Path file) throws IOException {
    Path modules = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules");
    List<String> names;
    try (Stream<Path> files = Files.walk(modules)) {
      names =
          files
              .map(path -> modules.relativize(path).toString())
              .filter(path -> path.endsWith(SUFFIX) && !path.endsWith("module-info.class"))
              .map(path ->
                  path.substring(path.indexOf('/') + 1, path.length() - SUFFIX.length())
                      .replace('/', '.'))
              .distinct()
              .sorted()
              .toList();
    }
    SignalGuard.writing(() -> Files.write(file, names));
    return names.size();
  }
}
