package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that the code, commands and links in the documentation exist in the project. */
class DocumentedBlocksTest {
  private static final Path PROJECT = Path.of("..");
  private static final Pattern LAYOUT =
      Pattern.compile("(?<!:)//.*|(?s:/\\*.*?\\*/|<!--.*?-->)|\\s");

  /** Sources and build files, by their paths. */
  private static final Map<String, String> FILES = new TreeMap<>();

  @BeforeAll
  static void read() throws IOException {
    List<Path> files = new ArrayList<>(List.of(PROJECT.resolve("pom.xml")));
    for (String module :
        List.of("persistence", "node", "testkit", "cluster-bootstrap", "examples")) {
      try (Stream<Path> all = Files.walk(PROJECT.resolve(module))) {
        all.filter(file -> file.toString().matches(".*\\.(java|scala|xml|sbt|kts)"))
            .filter(file -> !file.toString().contains("/target/"))
            .forEach(files::add);
      }
    }
    for (Path file : files) {
      FILES.put(file.toString(), Files.readString(file));
    }
  }

  @AfterAll
  static void forget() {
    FILES.clear();
  }

  private static Stream<String> files(String partOfPath) {
    return FILES.entrySet().stream()
        .filter(file -> file.getKey().contains(partOfPath))
        .map(Map.Entry::getValue);
  }

  private static boolean isIn(String partOfPath, String text) {
    return files(partOfPath).anyMatch(file -> file.contains(text));
  }

  private static String withoutLayout(String text) {
    return LAYOUT.matcher(text).replaceAll("");
  }

  /**
   * Asserts that every match of the pattern in the documentation occurs in one of the given files,
   * ignoring whitespace and comments.
   */
  private static void assertQuoted(String pattern, String... partsOfPaths) throws IOException {
    List<String> sources =
        Stream.of(partsOfPaths)
            .flatMap(DocumentedBlocksTest::files)
            .map(DocumentedBlocksTest::withoutLayout)
            .toList();
    assertThat(onAllPages(pattern))
        .isNotEmpty()
        .filteredOn(shown -> sources.stream().noneMatch(s -> s.contains(withoutLayout(shown))))
        .as("shown, but in no file of %s", List.of(partsOfPaths))
        .isEmpty();
  }

  private static List<String> onAllPages(String pattern) throws IOException {
    return Page.all().stream().flatMap(page -> page.find(pattern).stream()).toList();
  }

  /**
   * {@code DocumentedExamplesTest} compares each code block with the source file that the block
   * names, so a block that names no source would go unchecked.
   */
  @Test
  void every_block_of_java_names_its_source() throws IOException {
    assertThat(onAllPages("(?s)(?<!-->\n)```java\n(.*?)```")).isEmpty();
  }

  @Test
  void documented_dependencies_come_from_projects_that_are_built() throws IOException {
    assertQuoted("(?s)<dependency>.*?</dependency>", "/examples/", "/src/it/");
  }

  @Test
  void scala_sbt_and_gradle_blocks_come_from_example_projects() throws IOException {
    assertQuoted("(?s)```(?:scala|kotlin)\n(.*?)```", "/examples/");
  }

  @Test
  void the_documented_backup_header_is_covered_by_a_test() throws IOException {
    assertQuoted("```\n(pekko-raft backup, [^`]*)```", "/BackupFileTest.java");
  }

  /** Maven does not fail on a profile, test or property that does not exist. */
  @Test
  void maven_commands_name_profiles_tests_and_properties_that_exist() throws IOException {
    assertThat(onAllPages("[ `]-P(\\w+)"))
        .isNotEmpty()
        .allMatch(profile -> isIn("/pom.xml", "<id>" + profile + "</id>"));
    assertThat(onAllPages("-D(raft\\.[\\w.-]*\\w)"))
        .isNotEmpty()
        .allMatch(property -> isIn(".java", '"' + property + '"'));
    assertThat(onAllPages("-D(?:it\\.)?test='?(?!None)([\\w#]+)"))
        .isNotEmpty()
        .allMatch(DocumentedBlocksTest::isTest);
  }

  private static boolean isTest(String name) {
    String[] parts = name.split("#", -1);
    return isIn('/' + parts[0] + ".java", parts.length == 1 ? "" : ' ' + parts[1] + '(');
  }

  @Test
  void links_lead_to_files_and_headings_that_exist() throws IOException {
    List<Page> pages = new ArrayList<>(Page.all());
    pages.add(Page.of("CHANGELOG.md"));
    for (Page page : pages) {
      // In a Scala block, Type[A](b) looks like a Markdown link.
      Page prose = new Page(page.name(), page.text().replaceAll("(?ms)^```scala\n.*?^```", ""));
      for (String link : prose.find("]\\((?!https?:)([^)]+)\\)")) {
        String[] parts = link.split("#", -1);
        String target =
            parts[0].isEmpty()
                ? page.name()
                : Path.of(page.name()).resolveSibling(parts[0]).toString();
        assertThat(PROJECT.resolve(target)).as("%s in %s", link, page).exists();
        if (parts.length > 1) {
          assertThat(anchors(Page.of(target))).as("%s in %s", link, page).contains(parts[1]);
        }
      }
    }
  }

  private static Stream<String> anchors(Page page) {
    return page.find("(?m)^#+ (.*)").stream()
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'));
  }
}
