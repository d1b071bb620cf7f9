package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a Kubernetes API server accepts the manual's manifests, with strict validation and at
 * the Pod Security level {@code restricted}. {@code -Draft.kubernetes=DIR} names the directory with
 * {@code etcd}, {@code kube-apiserver} and {@code kubectl}.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "raft.kubernetes", matches = ".+")
@Tag("machine")
class KubernetesIT {
  private static final Path PROGRAMS = Path.of(System.getProperty("raft.kubernetes", ""));
  private static final Path FILES = Checkout.file("docs/operations");
  private static final Path CARTS =
      Checkout.file("cluster-bootstrap/examples/carts/kubernetes.yaml");

  @TempDir Path home;

  private final List<RunningProgram> servers = new ArrayList<>();

  @AfterEach
  void end() {
    Collections.reverse(servers);
    servers.forEach(RunningProgram::terminate);
    servers.forEach(RunningProgram::awaitEnd);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private Program program(String name, Object... arguments) {
    return Program.of(PROGRAMS.resolve(name)).with(arguments).in(home);
  }

  private Program kubectl(String server, Object... arguments) {
    return program("kubectl", arguments)
        .with("--server", server, "--token", "secret", "--insecure-skip-tls-verify")
        .variable("KUBECONFIG", home.resolve("none"));
  }

  @Test
  void the_manifests_pass_strict_validation_and_the_restricted_security_level() throws Exception {
    String etcd = "http://127.0.0.1:" + freePort();
    String peers = "http://127.0.0.1:" + freePort();
    servers.add(
        program(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers)
            .start());
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(2048);
    String key =
        Base64.getMimeEncoder(64, new byte[] {'\n'})
            .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
    Files.writeString(
        home.resolve("key"),
        "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n");
    Files.writeString(home.resolve("tokens"), "secret,admin,1,\"system:masters\"\n");
    int port = freePort();
    servers.add(
        program(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--cert-dir=certificates",
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--service-account-key-file=key",
                "--service-account-signing-key-file=key",
                "--service-account-issuer=https://localhost",
                "--token-auth-file=tokens",
                "--service-cluster-ip-range=10.99.0.0/24",
                "--disable-admission-plugins=ServiceAccount")
            .start());
    String server = "https://127.0.0.1:" + port;
    Waiting.until(
        "the API server is ready",
        () -> kubectl(server, "get", "namespace", "default").run().exitCode() == 0,
        () -> servers.stream().map(RunningProgram::output).toList());
    // For pod templates, the API server only warns about violations.
    kubectl(server, "label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted")
        .output();
    Page page = Page.of("docs/operations/kubernetes.md");
    Path restore = Files.writeString(home.resolve("restore.yaml"), page.blocks("yaml").get(0));
    for (Path file : List.of(FILES.resolve("kubernetes.yaml"), CARTS, restore)) {
      apply(server, file);
    }

    String serving = podsOfCarts(server);
    String patch = page.find("kubectl patch statefulset carts -p '([^']+)'").get(0);
    kubectl(server, "patch", "statefulset", "carts", "-p", patch).output();
    assertThat(podsOfCarts(server)).contains("infinity").doesNotContain("Probe", "carts.Main");
    apply(server, CARTS);
    assertThat(podsOfCarts(server)).isEqualTo(serving);
  }

  private void apply(String server, Path file) {
    Program.Ended applied =
        kubectl(server, "apply", "--validate=strict", "--warnings-as-errors", "-f", file).run();
    assertThat(applied.exitCode()).as(applied.output()).isZero();
  }

  private String podsOfCarts(String server) {
    return kubectl(server, "get", "statefulset", "carts", "-o", "jsonpath={.spec.template}")
        .output();
  }
}
