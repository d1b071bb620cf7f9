package io.pekkoraft.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.scenario.Scenario;
import io.pekkoraft.testkit.scenario.ScenarioRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the examples in the documentation match their sources. {@code -Draft.docs=write}
 * copies the examples from their sources into the pages.
 */
class DocumentedExamplesTest {
  private static final Pattern SHOWN =
      Pattern.compile("<!-- (\\S+)#(\\S+) -->\n```java\n(.*?)```\n", Pattern.DOTALL);

  /**
   * Matches a code block that shows a whole file. The HTML comment before such a block names the
   * file, but no region of it.
   */
  private static final Pattern WHOLE_FILE =
      Pattern.compile("(<!-- ([^\\s#]+) -->\n```\\w+\n).*?(```\n)", Pattern.DOTALL);

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    return Files.exists(here.resolve("docs")) ? here : Objects.requireNonNull(here.getParent());
  }

  @Test
  void every_example_matches_its_source() throws IOException {
    List<String> shown = new ArrayList<>();
    try (Stream<Path> top = Files.list(root());
        Stream<Path> docs = Files.walk(root().resolve("docs"))) {
      for (Path file : Stream.concat(top, docs).sorted().toList()) {
        if (file.toString().endsWith(".md")) {
          shown.addAll(shownBy(file));
        }
      }
    }
    assertThat(shown).contains("actor", "metrics", "skip");
  }

  @Test
  void the_documented_scenarios_pass_and_all_documented_steps_parse(@TempDir Path directory)
      throws IOException {
    String[] parts = Files.readString(root().resolve("docs/scenarios.md")).split("```\n", -1);
    ScenarioRunner.check(Files.writeString(directory.resolve("example.scenario"), parts[1]));
    assertThat(Scenario.parse("all steps", parts[4] + parts[6]).covers()).contains("E02");

    String page = Files.readString(root().resolve("docs/internals/simulation.md"));
    String stale = page.substring(page.indexOf("## Stale grants")).split("```\n", -1)[1];
    ScenarioRunner.check(Files.writeString(directory.resolve("stale-grant.scenario"), stale));
  }

  @Test
  void the_documented_sql_refuses_a_write_with_an_older_fencing_token()
      throws IOException, SQLException {
    String page = Files.readString(root().resolve("docs/singleton.md"));
    String update = page.split("```sql\n", -1)[1].split("```", -1)[0];
    try (Connection database = DriverManager.getConnection("jdbc:h2:mem:");
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE invoice (id INT, last_number BIGINT, token BIGINT)");
      sql.execute("INSERT INTO invoice VALUES (1, 0, 0)");
      List<Integer> rows = new ArrayList<>();
      for (String token : List.of("7", "7", "8", "7")) {
        rows.add(sql.executeUpdate(update.replace(":token", token)));
      }
      assertThat(rows).containsExactly(1, 1, 1, 0);
    }
  }

  /** Compares a page's examples with their sources, and returns the names of the examples. */
  private static List<String> shownBy(Path file) throws IOException {
    String page = Files.readString(file);
    List<String> shown = new ArrayList<>();
    Matcher examples = SHOWN.matcher(withWholeFiles(page));
    String asItShouldBe =
        examples.replaceAll(example -> {
          shown.add(example.group(2));
          return Matcher.quoteReplacement(
              "<!-- %s#%s -->\n```java\n%s```\n"
                  .formatted(
                      example.group(1),
                      example.group(2),
                      snippet(root().resolve(example.group(1)), example.group(2))));
        });
    if ("write".equals(System.getProperty("raft.docs"))) {
      Files.writeString(file, asItShouldBe);
    } else {
      assertThat(page).as("%s", file).isEqualTo(asItShouldBe);
    }
    return shown;
  }

  private static String withWholeFiles(String page) {
    return WHOLE_FILE
        .matcher(page)
        .replaceAll(
            block -> "$1" + Matcher.quoteReplacement(read(root().resolve(block.group(2)))) + "$3");
  }

  private static String read(Path source) {
    try {
      return Files.readString(source);
    } catch (IOException e) {
      throw new AssertionError("no example", e);
    }
  }

  /**
   * Returns the named example, which the source file encloses in begin and end comments. The common
   * indentation is removed.
   */
  private static String snippet(Path source, String name) {
    Matcher marked =
        Pattern.compile("// docs: begin " + name + "\n(.*?)\\s*// docs: end\n", Pattern.DOTALL)
            .matcher(read(source));
    assertThat(marked.find()).as(source + " has an example " + name).isTrue();
    return marked.group(1).stripIndent() + "\n";
  }
}
