package io.pekkoraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

  /** Maps the artifact id of each module that builds a jar to the module's directory. */
  private static Map<String, String> modules() throws Exception {
    Map<String, String> modules = new TreeMap<>();
    for (String module : select(ROOT, "/project/modules/module[not(contains(., 'starters'))]")) {
      modules.put(select(ROOT + "/" + module, "/project/artifactId").get(0), ROOT + "/" + module);
    }
    return modules;
  }

  /** Returns the transitive dependencies that a project gets by depending on this artifact. */
  private static Set<String> brought(String artifact) throws Exception {
    String directory =
        modules().getOrDefault(artifact, POMS + "/" + artifact.substring("pekko-raft-".length()));
    Set<String> all = new TreeSet<>();
    for (String dependency : select(directory, PASSED_ON + "/artifactId")) {
      all.add(dependency);
      if (dependency.startsWith("pekko-raft-")) {
        Set<String> further = brought(dependency);
        String excluded = PASSED_ON + "[artifactId='" + dependency + "']//exclusion/artifactId";
        select(directory, excluded).forEach(further::remove);
        all.addAll(further);
      }
    }
    return all;
  }

  /**
   * Returns the Scala 3 names of the Scala libraries that a module depends on, directly or through
   * other modules.
   */
  private static Set<String> scala3Libraries(String module) throws Exception {
    Set<String> libraries = new TreeSet<>();
    for (String artifact : brought("pekko-raft-" + module)) {
      if (artifact.contains("_")) {
        libraries.add(artifact.substring(0, artifact.indexOf('_')) + "_3");
      }
    }
    return libraries;
  }

  @ParameterizedTest
  @CsvSource({"scala_3, cluster-bootstrap", "scala-testkit_3, testkit"})
  void the_pom_for_scala_3_replaces_every_scala_library_of_its_module(String name, String module)
      throws Exception {
    String pom = POMS + "/" + name;
    assertThat(select(pom, PASSED_ON + "[exclusions/exclusion/artifactId='*']/artifactId"))
        .containsExactly("pekko-raft-" + module);
    assertThat(select(pom, PASSED_ON + "[groupId=//exclusion/groupId]/artifactId"))
        .as("the replacements in %s/pom.xml", pom)
        .containsExactlyInAnyOrderElementsOf(scala3Libraries(module));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "version",
        "properties/pekko.version",
        "properties/netty.version",
        "properties/slf4j.version",
        "properties/pekko.http.version",
        "properties/micrometer.version",
        "properties/logback.version",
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
  @CsvSource({
    "journal, cluster-bootstrap",
    "scala-journal_2.13, cluster-bootstrap",
    "scala-journal_3, scala_3"
  })
  void a_pom_for_the_journal_adds_rocksdb_to_the_library(String name, String library)
      throws Exception {
    assertThat(select(POMS + "/" + name, PASSED_ON + "/artifactId"))
        .containsExactly("pekko-raft-" + library, "rocksdbjni");
  }

  @Test
  void an_application_can_do_without_the_server_and_picocli() throws Exception {
    assertThat(brought("pekko-raft-core"))
        .noneMatch(name -> name.matches(".*(server|picocli|http|journal|rocksdb|logback).*"));
    assertThat(brought("pekko-raft-journal-plugin"))
        .contains("pekko-raft-core", "rocksdbjni")
        .noneMatch(name -> name.matches(".*(server|picocli|http|logback).*"));
  }

  /**
   * The released artifact is {@code pekko-raft-cluster-bootstrap}, and a new dependency burdens all
   * its users. RocksDB, for example, would add 92 MB to their projects and to the server's archive.
   */
  @Test
  void the_released_artifact_depends_on_all_our_modules_and_on_no_new_library() throws Exception {
    assertThat(brought("pekko-raft-cluster-bootstrap"))
        .contains("pekko-raft-core", "pekko-raft-journal-plugin", "pekko-raft-server-app")
        .contains("picocli", "jackson-core")
        .noneMatch(name -> name.matches(".*(http|rocksdb|logback|micrometer|testkit).*"));
  }

  /**
   * If several dependency paths lead to a jar, Maven applies the exclusions of the first path. A
   * project that lists the released artifact before a starter would therefore lose the excluded
   * libraries, unless the starter depends on them directly.
   */
  @ParameterizedTest
  @CsvSource({"server, server-app", "journal, journal-plugin"})
  void a_starter_itself_names_the_libraries_that_the_released_artifact_excludes(
      String starter, String jar) throws Exception {
    List<String> excluded =
        select(".", PASSED_ON + "[artifactId='pekko-raft-" + jar + "']//exclusion/artifactId");
    assertThat(excluded)
        .isNotEmpty()
        .map(name -> name.replace("${scala.binary.version}", "2.13"))
        .isSubsetOf(select(POMS + "/" + starter, PASSED_ON + "/artifactId"));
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
  void the_bom_lists_every_artifact_and_lists_each_starter_again_with_the_type_pom()
      throws Exception {
    List<String> starters =
        select(POMS, "/project/modules/module[.!='bom']").stream()
            .map(name -> "pekko-raft-" + name)
            .toList();
    List<String> artifacts = new ArrayList<>(modules().keySet());
    artifacts.addAll(starters);
    String ours = "//dependency[groupId='io.pekkoraft']";

    assertThat(select(POMS + "/bom", ours + "[not(type)]/artifactId"))
        .containsExactlyInAnyOrderElementsOf(artifacts);
    assertThat(select(POMS + "/bom", ours + "[type='pom']/artifactId"))
        .containsExactlyInAnyOrderElementsOf(starters);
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
