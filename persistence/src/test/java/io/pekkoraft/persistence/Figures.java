package io.pekkoraft.persistence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a test's measurements, and saves them for {@code bin/quality-report}. */
public final class Figures {
  private Figures() {}

  /**
   * @param part the heading in the report, which must be unique to the test
   * @param lines lines of the form {@code measure = value}
   */
  public static void write(String part, String... lines) {
    System.out.println(part + ": " + String.join("; ", lines));
    List<String> text = new ArrayList<>(List.of(lines));
    text.add(0, part);
    try {
      Path directory =
          Files.createDirectories(
              Path.of("target", "quality", System.getProperty("raft.quality.column", "verify")));
      Files.write(
          directory.resolve(part.toLowerCase(Locale.ROOT).replace(' ', '-') + ".txt"), text);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  public static String line(String measure, long value) {
    return String.format(Locale.ROOT, "%s = %,d", measure, value);
  }
}
