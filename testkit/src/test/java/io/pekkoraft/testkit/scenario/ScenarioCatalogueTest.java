package io.pekkoraft.testkit.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.quality.QualityFigures;
import io.pekkoraft.testkit.quality.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * The file {@code catalogue.txt} lists cases that should be tested. Each case must be covered by a
 * scenario or a test, or the catalogue must say why it is not covered. This test also writes an
 * overview to {@code target/scenarios.md}.
 */
class ScenarioCatalogueTest {
  private static final Path CATALOGUE = ScenariosTest.FOLDER.resolve("catalogue.txt");
  private static final Path TABLE = Path.of("target/scenarios.md");
  private static final String WAITS = "waits for ";
  private static final String CANNOT = "cannot happen: ";

  /**
   * One case in the catalogue.
   *
   * @param reason why the case is not covered: a feature is missing, or the design rules it out
   */
  private record Item(String what, List<String> tests, String reason) {}

  private static Map<String, Item> catalogue() throws IOException {
    Map<String, Item> items = new LinkedHashMap<>();
    for (String line : Files.readAllLines(CATALOGUE)) {
      if (line.startsWith("#")) {
        continue;
      }
      String[] parts = line.split(" \\| ", -1);
      String third = parts.length > 2 ? parts[2] : "";
      boolean reason = third.startsWith(WAITS) || third.startsWith(CANNOT);
      Item item =
          new Item(
              parts[1],
              reason || third.isEmpty() ? List.of() : List.of(third.split(", ")),
              reason ? third : "");
      assertThat(items.put(parts[0], item)).as("two lines for %s", parts[0]).isNull();
    }
    return items;
  }

  private static String nameOf(Path file) {
    return ScenariosTest.FOLDER.relativize(file).toString().replace(".scenario", "");
  }

  /** Returns, for the id of each case, the scenario files that cover it. */
  private static Map<String, List<String>> covering() {
    Map<String, List<String>> files = new TreeMap<>();
    for (Path file : ScenarioTests.files(ScenariosTest.FOLDER)) {
      for (String id : Scenario.parse(file).covers()) {
        files.computeIfAbsent(id, key -> new ArrayList<>()).add(nameOf(file));
      }
    }
    return files;
  }

  @Test
  void every_case_has_a_scenario_or_a_test_or_a_reason_for_having_neither() throws IOException {
    Map<String, Item> items = catalogue();
    Map<String, List<String>> files = covering();
    assertThat(items.keySet()).containsAll(files.keySet());
    items.forEach((id, item) -> {
      boolean shown = files.containsKey(id) || !item.tests().isEmpty();
      assertThat(shown)
          .as("%s has either a test or a reason for having none", id)
          .isEqualTo(item.reason().isEmpty());
    });
    long waiting = count(items, WAITS);
    long impossible = count(items, CANNOT);
    QualityFigures.of("Scenarios")
        .add("scenarios as text", ScenarioTests.files(ScenariosTest.FOLDER).size())
        .add("catalogue cases that are covered", items.size() - waiting - impossible)
        .add("cases that need a missing feature", waiting)
        .add("cases that the design rules out", impossible)
        .write();
    Files.createDirectories(Path.of("target"));
    Files.writeString(TABLE, table());
  }

  private static long count(Map<String, Item> items, String reason) {
    return items.values().stream().filter(item -> item.reason().startsWith(reason)).count();
  }

  @Test
  void every_named_test_exists() throws IOException {
    Set<String> sources = TestSources.names();
    for (Item item : catalogue().values()) {
      assertThat(sources).containsAll(item.tests());
    }
  }

  private static String table() throws IOException {
    StringBuilder table = new StringBuilder("| id | | where |\n| --- | --- | --- |\n");
    Map<String, List<String>> files = covering();
    catalogue()
        .forEach((id, item) -> {
          List<String> where = new ArrayList<>(files.getOrDefault(id, List.of()));
          where.addAll(item.tests());
          if (!item.reason().isEmpty()) {
            where.add(item.reason());
          }
          row(table, id, item.what(), String.join(", ", where));
        });
    table.append("\nOthers, without an id:\n\n| scenario | |\n| --- | --- |\n");
    for (Path file : ScenarioTests.files(ScenariosTest.FOLDER)) {
      Scenario scenario = Scenario.parse(file);
      if (scenario.covers().isEmpty()) {
        row(table, nameOf(file), firstSentence(scenario.text()));
      }
    }
    return table.toString();
  }

  private static void row(StringBuilder table, String... cells) {
    table.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  /** Returns the first sentence of a scenario's opening comment. */
  private static String firstSentence(String text) {
    StringBuilder comment = new StringBuilder();
    for (String line : text.split("\n", -1)) {
      if (!line.startsWith("#")) {
        break;
      }
      comment.append(line.substring(1));
    }
    String whole = comment.toString().strip();
    int end = whole.indexOf(". ");
    return end < 0 ? whole : whole.substring(0, end + 1);
  }
}
