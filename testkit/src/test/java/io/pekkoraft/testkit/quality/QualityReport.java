package io.pekkoraft.testkit.quality;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the quality report from the figures that the tests of all modules have written. Run by
 * {@code bin/quality-report}, without anything else on the class path.
 */
final class QualityReport {
  private static final List<String> COLUMNS = List.of("verify", "soak");

  private static final String HEAD =
      """
      # Quality report

      These figures were measured by the tests. The `verify` column comes from a normal build, and the `soak` column from the
      long-running `soak` profile. An empty cell means that the figure was not measured in that run.
      """;

  /** The report's values, keyed first by heading, then by measure, and then by column. */
  private final Map<String, Map<String, Map<String, String>>> parts = new TreeMap<>();

  private QualityReport() {}

  /**
   * @param arguments the project's directory, followed by facts about this run, each as {@code
   *     measure=value}
   */
  public static void main(String[] arguments) throws IOException {
    Path project = Path.of(arguments[0]);
    List<String> run = List.of(arguments).subList(1, arguments.length);
    System.out.print(make(project, run));
  }

  /**
   * @param run facts about this run, which are added to each column that has figures
   */
  static String make(Path project, List<String> run) throws IOException {
    QualityReport report = new QualityReport();
    for (String column : COLUMNS) {
      List<Path> files = files(project, column);
      for (Path file : files) {
        List<String> lines = Files.readAllLines(file);
        report.put(lines.get(0), column, lines.subList(1, lines.size()));
      }
      if (!files.isEmpty()) {
        report.put("The run itself", column, run);
      }
    }
    return report.format();
  }

  /** Returns the files with figures from all modules, oldest first. */
  private static List<Path> files(Path project, String column) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> modules = Files.walk(project, 2)) {
      for (Path module : modules.toList()) {
        Path directory = module.resolve("target/quality/" + column);
        if (Files.isDirectory(directory)) {
          try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*.txt")) {
            found.forEach(files::add);
          }
        }
      }
    }
    files.sort(Comparator.comparingLong(file -> file.toFile().lastModified()));
    return files;
  }

  private void put(String part, String column, List<String> lines) {
    for (String line : lines) {
      int equals = line.indexOf('=');
      put(part, line.substring(0, equals).strip(), column, line.substring(equals + 1).strip());
    }
  }

  private void put(String part, String measure, String column, String value) {
    parts
        .computeIfAbsent(part, name -> new LinkedHashMap<>())
        .computeIfAbsent(measure, name -> new TreeMap<>())
        .put(column, value);
  }

  private String format() {
    StringBuilder text = new StringBuilder(HEAD);
    parts.forEach((part, measures) -> {
      text.append("\n## ").append(part).append("\n\n| measure | verify | soak |\n");
      text.append("| --- | ---: | ---: |\n");
      measures.forEach((measure, cells) -> {
        text.append("| ").append(measure);
        for (String column : COLUMNS) {
          text.append(" | ").append(cells.getOrDefault(column, ""));
        }
        text.append(" |\n");
      });
    });
    return text.toString();
  }
}
