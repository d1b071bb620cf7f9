package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
 * The POMs in {@code src/poms} agree with the modules. The build never resolves their dependencies,
 * so nothing else would notice a difference.
 */
class PublishedPomsTest {
  private static final String ROOT = "..";
  private static final String POMS = "src/poms";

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

  /** Returns the Scala libraries that a module brings, with those of the modules below it. */
  private static Set<String> scala3Libraries(String module) throws Exception {
    Set<String> libraries = new TreeSet<>();
    for (String artifact : select(ROOT + "/" + module, PASSED_ON + "/artifactId")) {
      if (artifact.startsWith("pekko-raft-")) {
        libraries.addAll(scala3Libraries(artifact.substring("pekko-raft-".length())));
      } else if (artifact.contains("_")) {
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
        "properties/rocksdb.version",
        "url",
        "licenses",
        "developers"
      })
  void both_parents_say_the_same(String element) throws Exception {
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

  /** With any other scope, its 92 MB would be in the archive of the runnable node. */
  @Test
  void the_library_itself_only_compiles_against_rocksdb() throws Exception {
    assertThat(select(".", "//dependency[artifactId='rocksdbjni']/scope"))
        .containsExactly("provided");
  }

  /** If both "x" and "x_3" are resolved, sbt stops with "Conflicting cross-version suffixes". */
  @Test
  void no_pom_for_scala_has_the_name_of_a_jar() throws Exception {
    assertThat(select(POMS, "/project/modules/module[contains(., '_')]"))
        .isNotEmpty()
        .map(name -> name.substring(0, name.indexOf('_')))
        .doesNotContainAnyElementsOf(select(ROOT, "/project/modules/module"));
  }

  @Test
  void the_bom_lists_every_artifact() throws Exception {
    List<String> artifacts = new ArrayList<>(List.of("server"));
    artifacts.addAll(select(ROOT, "/project/modules/module"));
    artifacts.addAll(select(POMS, "/project/modules/module[.!='bom']"));
    assertThat(select(POMS + "/bom", "//dependency/artifactId"))
        .containsExactlyInAnyOrderElementsOf(
            artifacts.stream().map(name -> "pekko-raft-" + name).toList());
  }
}
