package io.pekkoraft.cluster.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenSettingsTest {
  private static final String DEV = "include classpath(\"pekko-raft-dev.conf\")\n";
  private static final String MEMBERS = "pekko-raft.node.members = [{ id = a }, { id = b }]\n";

  @TempDir Path directory;

  private void write(String file, String text) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  /** Loads a resource from the directories test and main, which are on the class path. */
  private void start(String resource) throws IOException {
    URL[] path = {
      directory.resolve("test").toUri().toURL(), directory.resolve("main").toUri().toURL()
    };
    try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
      HiddenSettings.refuse(ConfigFactory.load(loader, resource), loader);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        MEMBERS,
        "pekko-raft.node.id = ${NO_SUCH_ID}",
        "pekko-raft.node.data-dir = /var/lib/shop",
        "pekko.cluster.seed-nodes = [\"pekko://shop@10.0.0.1:2551\"]",
        "pekko.remote.artery.canonical.hostname = 10.0.0.1",
        "include \"production.conf\""
      })
  void application_conf_must_not_hide_its_own_deployment(String deployment) throws IOException {
    write("main/production.conf", MEMBERS);
    write("main/application.conf", deployment + "\n" + DEV);
    assertThatThrownBy(() -> start("application"))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("overrides [pekko", "main/application.conf", "=dev.conf");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DEV,
        DEV + "pekko-raft.node.data-dir = build/raft",
        "pekko.remote.artery.canonical { hostname = localhost, port = 2551 }\n" + DEV,
        "include classpath(\"pekko-raft-journal.conf\")\n" + DEV
      })
  void application_conf_may_turn_development_on_if_it_hides_no_deployment(String text)
      throws IOException {
    write("main/application.conf", text);
    assertThatCode(() -> start("application")).doesNotThrowAnyException();
  }

  @Test
  void a_file_for_development_or_tests_may_hide_the_deployment() throws IOException {
    write("main/application.conf", MEMBERS);
    write("main/dev.conf", "include classpath(\"application.conf\")\n" + DEV);
    assertThatCode(() -> start("dev")).doesNotThrowAnyException();

    write("test/application.conf", DEV);
    assertThatCode(() -> start("application")).doesNotThrowAnyException();
  }
}
