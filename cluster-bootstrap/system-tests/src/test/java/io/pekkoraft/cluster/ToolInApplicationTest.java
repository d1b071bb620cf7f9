package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.testing.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code raft} in its own process, with an application's resources on the class path. */
@Tag("slow")
class ToolInApplicationTest {
  private static final String APPLICATION =
      """
      include classpath("pekko-raft-journal.conf")
      include classpath("pekko-raft-cluster.conf")
      pekko-raft.node { id = ${SHOP_ID}, data-dir = data }
      jdbc-read-journal = ${pekko-raft.journal.query}
      pekko {
        actor.provider = cluster
        actor.typed.extensions += "io.pekkoraft.cluster.PekkoRaft$Id"
        cluster.seed-nodes = ["pekko://shop@127.0.0.1:"${SHOP_PORT}]
        remote.artery.canonical { hostname = ${SHOP_HOST}, port = ${SHOP_PORT} }
        remote.artery.ssl.config-ssl-engine.key-store = ${SHOP_KEYS}
        coordinated-shutdown.exit-jvm = on
      }
      """;

  @TempDir Path temp;
  @TempDir Path resources;
  @TempDir Path work;

  @Test
  void the_tool_neither_needs_the_applications_environment_variables_nor_starts_its_extensions()
      throws Exception {
    Files.writeString(resources.resolve("application.conf"), APPLICATION);
    Files.writeString(
        resources.resolve("reference.conf"), "pekko.library-extensions += shop.FailsToLoad");
    Files.writeString(resources.resolve("logback.xml"), "<configuration debug='true'/>");
    try (Systems systems = new Systems(temp, "a")) {
      Systems.count(PekkoRaft.get(systems.start("a", "")).start("counter", new Counter()), "first");

      String said =
          status(
                  systems,
                  "-Dpekko-raft.journal.enabled=on",
                  "-Dpekko.remote.artery.bind.port=" + systems.port("a"))
              .output();

      assertThat(said.strip()).matches("a  leader  term \\d+  leader a");
      assertThat(work).isEmptyDirectory();
    }
  }

  @Test
  void the_tool_uses_the_configured_certificate_and_host_and_reports_a_missing_variable()
      throws Exception {
    Certificates certificates = new Certificates(Files.createDirectory(temp.resolve("keys")));
    certificates.create("shop", "dns:localhost");
    String engine = "pekko.remote.artery.ssl.config-ssl-engine";
    String tls =
        certificates.configuration("shop", "shop") + engine + ".hostname-verification = on\n";
    Files.writeString(resources.resolve("application.conf"), tls + APPLICATION);
    try (Systems systems = new Systems(temp, "a")) {
      String named =
          "pekko.remote.artery.canonical.hostname = localhost\n"
              + systems.members("a").replace("127.0.0.1", "localhost");
      Systems.count(
          PekkoRaft.get(systems.start("a", tls + named)).start("counter", new Counter()), "first");

      Program.Ended without = status(systems).run();
      assertThat(without.output()).contains("SHOP_KEYS", "Set that variable").hasLineCount(1);
      assertThat(without.exitCode()).isEqualTo(2);

      String keys = ConfigFactory.parseString(tls).getString(engine + ".key-store");
      assertThat(
              status(systems)
                  .variable("SHOP_KEYS", keys)
                  .variable("SHOP_HOST", "localhost")
                  .output())
          .startsWith("a  leader");
    }
  }

  private Program status(Systems systems, String... properties) {
    List<String> options = new ArrayList<>(List.of(properties));
    options.add("-XX:TieredStopAtLevel=1");
    options.add("--sun-misc-unsafe-memory-access=allow"); // as docs/setup.md recommends
    return Program.java(
            resources + File.pathSeparator + Program.CLASS_PATH,
            RaftCommand.class.getName(),
            options)
        .with("status", "--member", systems.running("a").address())
        .in(work);
  }
}
