package io.pekkoraft.cli;

import static io.pekkoraft.cli.ServerPods.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Certificates;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operations/kubernetes.md} with real servers that have the settings of their
 * manifest. It needs Linux, {@code curl} and {@code openssl}.
 */
@Tag("extended")
@Tag("machine")
class ServerManifestIT {
  private static final String READY = "readinessProbe";
  private static final String PUT = "raft put tea green --node raft-0.raft:8080 --timeout 20s";

  private ServerPods pods;
  private Procedure manual;
  private String alias;

  @BeforeEach
  void createSecrets(@TempDir Path directory) throws IOException {
    pods = new ServerPods(directory);
    manual = Procedure.of("operations/kubernetes.md");
    alias = manual.page().find("alias raft='kubectl exec -it raft-0 -- (.*)'").get(0);
  }

  @AfterEach
  void end() {
    pods.close();
  }

  @Test
  void the_servers_form_a_group_over_tls_and_can_be_restored_from_the_backup_of_their_job()
      throws IOException {
    ALL.forEach(pods::start);
    pods.awaitProbe(ALL, "startupProbe");
    assertThat(pods.probe(0, "livenessProbe")).startsWith("200");
    assertThat(pods.probe(0, READY)).startsWith("503");

    pods.exec(0, alias + " init").output();
    pods.awaitProbe(ALL, READY);
    assertHealthy();
    String metrics = pods.inManifest("prometheus.io/path: (\\S+)");
    assertThat(pods.get(0, metrics)).startsWith("401");
    assertThat(pods.getWithToken(0, metrics)).contains("pekko_raft_has_leader");
    assertThat(withoutSecret(alias + " members").run().output())
        .contains("needs the group's secret");
    pods.exec(0, PUT).output();

    pods.runBackupJob();
    pods.stop(ALL);
    String restore = manual.page().find("command: \\[(raft, restore.*)]").get(0);
    pods.exec(0, restore.replace(",", "").replace("carts", "raft")).output();
    for (int pod : List.of(1, 2)) {
      Files.move(pods.volume(pod), Path.of(pods.volume(pod) + ".deleted"));
    }
    ALL.forEach(pods::start);
    assertAllHaveTheValue();
  }

  @Test
  void servers_with_key_stores_keep_their_data_when_they_change_to_the_secret(@TempDir Path tls)
      throws Exception {
    Certificates certificates = new Certificates(tls);
    certificates.create("raft", "dns:raft");
    Path file =
        Files.writeString(tls.resolve("raft.conf"), certificates.configuration("raft", "raft"));
    ALL.forEach(pod -> pods.startWithoutSecret(pod, file));
    pods.awaitProbe(ALL, "startupProbe");
    withoutSecret(alias + " --config " + file + " init").output();
    pods.awaitProbe(ALL, READY);

    // A pod that is replaced too early is not ready, so the disruption budget keeps the others.
    pods.stop(List.of(2));
    pods.start(2);
    pods.awaitProbe(List.of(2), "startupProbe");
    pods.exec(0, PUT).output();
    assertThat(pods.probe(2, READY)).startsWith("503");

    pods.stop(ALL);
    ALL.forEach(pods::start);
    assertAllHaveTheValue();
    assertHealthy();
  }

  private Program withoutSecret(String command) {
    return pods.exec(0, command).withoutVariables(List.of("PEKKO_RAFT_SECRET"));
  }

  /** The default timeout can be too short for TLS handshakes on a busy machine. */
  private void assertHealthy() {
    pods.exec(0, alias + " health --timeout 20s").output();
  }

  private void assertAllHaveTheValue() {
    pods.awaitProbe(ALL, READY);
    ALL.forEach(pod -> assertThat(pods.getWithToken(pod, "/kv/tea")).isEqualTo("green"));
  }
}
