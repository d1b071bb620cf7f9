package io.pekkoraft.testkit.purity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The origins of impurities that the user has declared harmless, in a resource of the tests. They
 * are dropped where they arise, because a value keeps only one origin, which would hide the others.
 */
final class AcceptedOrigins {
  private static final String FILE = "raft-deterministic.txt";

  private final Set<String> lines = new HashSet<>();

  AcceptedOrigins(Class<?> home) {
    for (URL url : home.getClassLoader().resources(FILE).toList()) {
      try (InputStream file = url.openStream()) {
        String text = new String(file.readAllBytes(), UTF_8).replace("\uFEFF", "");
        text.lines().map(String::strip).forEach(lines::add);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + url, e);
      }
    }
  }

  @Nullable Impurity unlessAccepted(@Nullable Impurity found) {
    return found == null || lines.contains(lineFor(found)) ? null : found;
  }

  static String howToAccept(Impurity found) {
    return "If the result cannot differ, add this line to src/test/resources/%s: %s"
        .formatted(FILE, lineFor(found));
  }

  /** Leaves out the numbers of the line and of a lambda, which other edits change. */
  private static String lineFor(Impurity found) {
    return found
        .origin()
        .replaceFirst("\\([^()]*\\)$", "")
        .replaceFirst("(?:lambda|\\$anonfun)\\$(.+)\\$\\d+$", "$1");
  }
}
