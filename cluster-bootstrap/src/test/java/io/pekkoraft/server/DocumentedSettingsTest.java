package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/configuration.md} is generated from the configuration files. {@code
 * -Draft.docs=write} regenerates it.
 */
class DocumentedSettingsTest {
  private static final Path PAGE = Path.of("../docs/configuration.md");
  private static final List<Path> FILES =
      List.of(
          Path.of("core/src/main/resources/reference.conf"),
          Path.of("journal/src/main/resources/reference.conf"),
          Path.of("server/src/main/resources/reference.conf"),
          Path.of("../node/src/main/resources/reference.conf"),
          Path.of("../persistence/src/main/resources/reference.conf"),
          Path.of("core/src/main/resources/pekko-raft-application.conf"));

  private static final String INTRODUCTION =
      """
      <!-- DocumentedSettingsTest generates this page. Edit the comments in the reference.conf files instead. -->
      # Configuration reference

      This page lists every setting with its default. To change one, set it in your `application.conf`. Most applications need only the few lines
      that [setup.md](setup.md#configuration) shows, and [tune.md](operations/tune.md) says which settings matter for speed. The
      [glossary](concepts.md#glossary) explains the terms.

      Give all members of a group the same values for elections, requests, replication, snapshots and the autopilot, unless a description says
      otherwise.

      """;

  private static ConfigurationPage generate() throws IOException {
    ConfigurationPage page = new ConfigurationPage();
    for (Path file : FILES) {
      page.add(Files.readString(file));
    }
    return page;
  }

  @Test
  void the_page_matches_the_configuration_files() throws IOException {
    String expected = INTRODUCTION + generate().markdown();
    if ("write".equals(System.getProperty("raft.docs"))) {
      Files.writeString(PAGE, expected);
    }
    assertThat(Files.readString(PAGE).equals(expected))
        .withFailMessage(
            "docs/configuration.md is out of date. To write it again, run: mvn -pl"
                + " cluster-bootstrap -am test -Dtest=DocumentedSettingsTest -Draft.docs=write")
        .isTrue();
  }

  @Test
  void every_setting_has_a_description() throws IOException {
    List<String> settings =
        FILES.stream()
            .flatMap(file -> ConfigFactory.parseFile(file.toFile()).entrySet().stream())
            .map(Map.Entry::getKey)
            .filter(path -> !path.startsWith("pekko.actor.serializ"))
            .filter(path -> !path.equals("pekko.actor.typed.library-extensions"))
            .filter(path -> !path.startsWith("pekko-raft.system-services."))
            .toList();
    assertThat(generate().described())
        .as(
            "the described settings: each must be on one line, below a \"##\" heading and a"
                + " comment")
        .containsExactlyInAnyOrderElementsOf(settings);
  }
}
