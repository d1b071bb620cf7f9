package io.pekkoraft.testkit.quality;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Prints a test's measurements and saves them for the quality report:
 *
 * <pre>{@code
 * QualityFigures.of("Mutants")
 *     .add("mutants caught", caught)
 *     .add("seeds until caught, median", 4)
 *     .write();
 * }</pre>
 *
 * <p>This writes {@code target/quality/COLUMN/mutants.txt} in the module. The first line is the
 * heading, and the others have the form {@code measure = value}. A module without access to this
 * class writes such a file itself. Each test class should use its own heading: if two files have
 * the same name, the report uses the newer one. COLUMN is the system property {@code
 * raft.quality.column}, which is {@code verify} unless a profile sets {@code soak}.
 *
 * <p>{@code bin/quality-report} prints the figures of all modules.
 */
public final class QualityFigures {
  private final String part;
  private final List<String> lines = new ArrayList<>();

  private QualityFigures(String part) {
    this.part = part;
  }

  /**
   * @param part what is measured, as a heading
   */
  public static QualityFigures of(String part) {
    return new QualityFigures(part);
  }

  /**
   * @param measure what was measured, including its unit. It must not contain an equals sign
   * @throws IllegalArgumentException if the resulting line could not be parsed
   */
  public QualityFigures add(String measure, String value) {
    if ((measure + value).indexOf('\n') >= 0 || measure.indexOf('=') >= 0) {
      throw new IllegalArgumentException(measure + ": " + value);
    }
    lines.add(measure + " = " + value);
    return this;
  }

  public QualityFigures add(String measure, long value) {
    return add(measure, String.format(Locale.ROOT, "%,d", value));
  }

  /** Adds a value with two decimal places. */
  public QualityFigures add(String measure, double value) {
    return add(measure, String.format(Locale.ROOT, "%,.2f", value));
  }

  /** Prints the figures and saves them for the report. */
  public void write() {
    Path directory =
        Path.of("target", "quality", System.getProperty("raft.quality.column", "verify"));
    System.out.println(part + ": " + String.join("; ", lines));
    List<String> text = new ArrayList<>(lines);
    text.add(0, part);
    try {
      Files.createDirectories(directory);
      Files.write(
          directory.resolve(part.toLowerCase(Locale.ROOT).replace(' ', '-') + ".txt"), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
