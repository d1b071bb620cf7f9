package io.pekkoraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/**
 * The POMs in {@code starters} agree with the modules. The build never resolves their dependencies,
 * so nothing else would notice a difference.
 */
class PublishedPomsTest {
  private static final String ROOT = "..";
  private static final String POMS = "starters";

  /** Selects the dependencies that Maven passes on to an application. */
  private static final String PASSED_ON =
      "/project/dependencies/dependency[not(optional='true' or scope='test' or scope='provided')]";

  /** Selects those of them from which all of Pekko is excluded. */
  private static final String WITHOUT_PEKKO =
      PASSED_ON + "[exclusions/exclusion[groupId='org.apache.pekko' and artifactId='*']]";

  /** Returns the text of each element that an XPath expression selects in a directory's POM. */
  private static List<String> select(String directory, String path) throws Exception {
    Document pom =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new File(directory, "pom.xml"));
    List<String> texts = new ArrayList<>();
    XPathFactory.newInstance()
        .newXPath()
        .evaluateExpression(path, pom, XPathNodes.class)
        .forEach(node -> texts.add(node.getTextContent()));
    return texts;
  }

  /** Maps the artifact id of each module that publishes a jar to the module's directory. */
  private static Map<String, String> modules() throws Exception {
    Map<String, String> modules = new TreeMap<>();
    for (String module : select(ROOT, "/project/modules/module[not(contains(., 'starters'))]")) {
      String directory = ROOT + "/" + module;
      select(directory, "/project[not(properties/maven.deploy.skip='true')]/artifactId")
          .forEach(artifact -> modules.put(artifact, directory));
    }
    return modules;
  }

  /**
   * Returns the transitive dependencies that a project gets by depending on this artifact. Of the
   * exclusions, it knows only that of everything.
   */
  private static Set<String> brought(String artifact) throws Exception {
    String directory =
        modules().getOrDefault(artifact, POMS + "/" + artifact.substring("pekko-raft-".length()));
    Set<String> all = new TreeSet<>();
    for (String dependency : select(directory, PASSED_ON + "/artifactId")) {
      all.add(dependency);
      String excluded = PASSED_ON + "[artifactId='" + dependency + "']//exclusion/groupId";
      if (dependency.startsWith("pekko-raft-") && !select(directory, excluded).contains("*")) {
        all.addAll(brought(dependency));
      }
    }
    return all;
  }

  /**
   * Returns the Scala 3 names of the Scala libraries that the modules depend on, directly or
   * through other modules.
   */
  private static Set<String> scala3Libraries(List<String> modules) throws Exception {
    Set<String> libraries = new TreeSet<>();
    for (String module : modules) {
      for (String artifact : brought(module)) {
        if (artifact.contains("_")) {
          libraries.add(artifact.substring(0, artifact.indexOf('_')) + "_3");
        }
      }
    }
    return libraries;
  }

  @ParameterizedTest
  @CsvSource({"scala_3, core tool", "scala-testkit_3, testkit"})
  void the_pom_for_scala_3_replaces_every_scala_library_of_its_modules(String name, String modules)
      throws Exception {
    String pom = POMS + "/" + name;
    List<String> jars = Stream.of(modules.split(" ")).map(jar -> "pekko-raft-" + jar).toList();
    assertThat(select(pom, WITHOUT_PEKKO + "/artifactId")).isEqualTo(jars);
    assertThat(select(pom, PASSED_ON + "[groupId=//exclusion/groupId]/artifactId"))
        .as("the replacements in %s/pom.xml", pom)
        .containsExactlyInAnyOrderElementsOf(scala3Libraries(jars));
  }

  @Test
  void the_journal_for_scala_3_needs_no_further_scala_library() throws Exception {
    assertThat(select(POMS + "/scala-journal_3", WITHOUT_PEKKO + "/artifactId"))
        .containsExactly("pekko-raft-journal-plugin");
    assertThat(scala3Libraries(List.of("pekko-raft-journal-plugin")))
        .isSubsetOf(select(POMS + "/scala_3", PASSED_ON + "/artifactId"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "version",
        "properties/pekko.version",
        "properties/netty.version",
        "properties/slf4j.version",
        "properties/rocksdb.version",
        "properties/project.build.outputTimestamp",
        "url",
        "licenses",
        "developers"
      })
  void both_parent_poms_have_the_same_value(String element) throws Exception {
    assertThat(select(POMS, "/project/" + element))
        .isNotEmpty()
        .isEqualTo(select(ROOT, "/project/" + element));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.13", "3"})
  void the_starters_for_scala_bring_the_commands_and_the_status_page_but_no_library_of_the_server(
      String scala) throws Exception {
    assertThat(brought("pekko-raft-scala_" + scala))
        .contains("pekko-raft-core", "pekko-raft-tool", "pekko-raft-server-app")
        .noneMatch(name -> name.matches(".*(http|rocksdb|logback|micrometer|testkit).*"));
    assertThat(select(POMS + "/scala-journal_" + scala, PASSED_ON + "/artifactId"))
        .containsExactly("pekko-raft-scala_" + scala, "pekko-raft-journal-plugin");
  }

  @Test
  void an_application_can_do_without_the_server_and_picocli() throws Exception {
    assertThat(brought("pekko-raft-core"))
        .noneMatch(name -> name.matches(".*(server|picocli|http|journal|rocksdb|logback).*"));
    assertThat(brought("pekko-raft-journal-plugin"))
        .contains("pekko-raft-core", "rocksdbjni")
        .noneMatch(name -> name.matches(".*(server|picocli|http|logback).*"));
  }

  /** A further library would burden every application that has the command in its image. */
  @Test
  void the_tool_adds_only_picocli_and_jackson_core_to_the_core() throws Exception {
    Set<String> added = brought("pekko-raft-tool");
    added.removeAll(brought("pekko-raft-core"));
    assertThat(added).containsExactlyInAnyOrder("pekko-raft-core", "picocli", "jackson-core");
  }

  @Test
  void the_server_brings_the_tool() throws Exception {
    assertThat(brought("pekko-raft-server-app")).contains("pekko-raft-tool");
  }

  /** RocksDB would add about 100 MB to the archive. */
  @Test
  void the_archive_has_the_journal_without_rocksdb() throws Exception {
    assertThat(
            select(
                ".", PASSED_ON + "[artifactId='pekko-raft-journal-plugin']//exclusion/artifactId"))
        .containsExactly("rocksdbjni");
    assertThat(select(".", PASSED_ON + "/artifactId")).doesNotContain("rocksdbjni");
  }

  /** If both "x" and "x_3" are resolved, sbt stops with "Conflicting cross-version suffixes". */
  @Test
  void no_scala_starter_is_named_like_a_jar_module_plus_a_scala_suffix() throws Exception {
    assertThat(select(POMS, "/project/modules/module[contains(., '_')]"))
        .isNotEmpty()
        .map(name -> "pekko-raft-" + name.substring(0, name.indexOf('_')))
        .doesNotContainAnyElementsOf(modules().keySet());
  }

  @Test
  void the_bom_lists_every_published_artifact() throws Exception {
    List<String> starters =
        select(POMS, "/project/modules/module[.!='bom']").stream()
            .map(name -> "pekko-raft-" + name)
            .toList();
    List<String> artifacts = new ArrayList<>(modules().keySet());
    artifacts.addAll(starters);
    assertThat(select(POMS + "/bom", "//dependency[groupId='io.pekkoraft']/artifactId"))
        .containsExactlyInAnyOrderElementsOf(artifacts);
  }

  /**
   * A project that depends on a starter with the type {@code pom} does not get the starter's jar,
   * so it would miss any code in that jar.
   */
  @Test
  void no_starter_has_code() throws Exception {
    assertThat(select(POMS, "/project/modules/module"))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(new File(POMS, name + "/src/main")).doesNotExist());
  }
}
