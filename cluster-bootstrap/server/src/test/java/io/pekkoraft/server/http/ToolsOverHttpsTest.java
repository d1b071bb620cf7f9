package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Tools;
import io.pekkoraft.cli.load.LoadCommand;
import io.pekkoraft.cluster.Certificates;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.testing.Program;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/raft} and {@code bin/load} against a node whose certificate names 127.0.0.1. */
@Tag("slow")
class ToolsOverHttpsTest {
  private static final String AUTHORITIES = "PEKKO_RAFT_TOOL_AUTHORITIES";
  private static final String CERTIFICATE = "PEKKO_RAFT_TOOL_CERTIFICATE";
  private static final String KEY = "PEKKO_RAFT_TOOL_KEY";
  private static final String SNAPSHOT = "has a snapshot up to entry";
  private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "https");

  @TempDir static Path directory;

  private final OneNode node = new OneNode();
  private final Map<String, String> variables =
      new HashMap<>(Map.of(AUTHORITIES, file("node.crt")));

  @BeforeAll
  static void makeKeys() throws Exception {
    for (String name : List.of("node", "worker")) {
      Certificates certificates = new Certificates(Files.createDirectory(directory.resolve(name)));
      certificates.create("key", name.equals("node") ? "IP:127.0.0.1" : "DNS:worker.invalid");
      KeyStore keys = certificates.keys("key");
      Files.writeString(directory.resolve(name + ".crt"), HttpProtectionTest.certificate(keys));
      Files.writeString(directory.resolve(name + ".key"), HttpProtectionTest.key(keys));
    }
    Files.writeString(directory.resolve("token"), "sesame");
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private static String file(String name) {
    return directory.resolve(name).toString();
  }

  private int serve(HttpProtection protection) {
    node.leader = NodeId.of("a"); // so that the tools contact no other node
    return serve(node, protection);
  }

  private static int serve(OneNode served, HttpProtection protection) {
    HttpApi api =
        new HttpApi(served, Materializer.matFromSystem(SYSTEM), 1000, Duration.ofSeconds(20), true);
    return HttpServer.bind(SYSTEM, api, protection, "127.0.0.1", 0)
        .toCompletableFuture()
        .join()
        .localAddress()
        .getPort();
  }

  /** Serves plain HTTP, gives the tools its token, and returns the address. */
  private String serveWithToken() {
    variables.put("PEKKO_RAFT_HTTP_TOKEN_FILE", file("token"));
    return "127.0.0.1:" + serve(HttpProtection.of(directory.resolve("token"), null, null, null));
  }

  private int serve(String certificate) {
    return serve(protection(certificate));
  }

  /**
   * Returns an {@link HttpProtection} with which the server presents the named certificate, and
   * accepts the token or the client certificate {@code worker.crt}.
   */
  private static HttpProtection protection(String certificate) {
    return HttpProtection.of(
        directory.resolve("token"),
        directory.resolve(certificate + ".crt"),
        directory.resolve(certificate + ".key"),
        directory.resolve("worker.crt"));
  }

  private String raft(int code, String... arguments) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int ended = Tools.raft(variables, said, arguments);
    assertThat(ended).as(said.toString(UTF_8)).isEqualTo(code);
    return said.toString(UTF_8);
  }

  @Test
  void reads_and_administration_need_the_token_or_a_certificate() {
    String url = "https://127.0.0.1:" + serve("node");
    assertThat(raft(1, "status", "--node", url)).contains("its token");
    assertThat(raft(1, "snapshot", "--node", url)).contains("its token");

    variables.put("PEKKO_RAFT_HTTP_TOKEN_FILE", file("token"));
    assertThat(raft(0, "status", "--node", url + "/")).contains("a  follower  term 3");
    assertThat(raft(0, "snapshot", "--node", url)).contains(SNAPSHOT);

    variables.remove("PEKKO_RAFT_HTTP_TOKEN_FILE");
    variables.putAll(Map.of(CERTIFICATE, file("worker.crt"), KEY, file("worker.key")));
    assertThat(raft(0, "snapshot", "--node", url)).contains(SNAPSHOT);
  }

  @Test
  void the_leader_is_asked_over_https_too() {
    variables.put("PEKKO_RAFT_HTTP_TOKEN_FILE", file("token"));
    OneNode follower = new OneNode();
    node.id = NodeId.of("b");
    follower.leaderHttp = "127.0.0.1:" + serve(node, protection("node"));
    node.members = node.members.withLearner(new Member(NodeId.of("new"), 1, "pekko://s@h:2"));
    String url = "https://127.0.0.1:" + serve(follower, protection("node"));
    assertThat(raft(0, "members", "--node", url)).containsPattern("new +learns");
  }

  @Test
  void every_command_says_what_to_do_about_a_certificate_that_is_not_trusted() {
    String url = "https://127.0.0.1:" + serve("node");
    variables.put(AUTHORITIES, file("worker.crt"));
    for (String command :
        List.of("status", "members", "why", "incident", "snapshot", "transfer", "backup")) {
      String said =
          command.equals("backup")
              ? raft(1, command, file("kv.backup"), "--node", url)
              : raft(1, command, "--node", url, "--wait", "0", "--timeout", "1m");
      assertThat(said).as(command).contains("is not trusted", AUTHORITIES);
    }
    variables.remove(AUTHORITIES);
    assertThat(raft(1, "status", "--node", url)).contains("is not trusted");
  }

  @Test
  void a_trusted_certificate_of_another_host_is_refused() {
    variables.put(AUTHORITIES, file("worker.crt"));
    assertThat(raft(1, "status", "--node", "https://127.0.0.1:" + serve("worker")))
        .contains("is refused", "use a host name that the certificate lists");
  }

  @Test
  void the_error_for_a_wrong_scheme_suggests_the_right_one() {
    String secure = "127.0.0.1:" + serve("node");
    String plain = "127.0.0.1:" + serve(HttpProtection.none());
    assertThat(raft(1, "status", "--node", secure)).contains("--node https://" + secure);
    assertThat(raft(1, "status", "--node", "https://" + plain)).contains("--node http://" + plain);
    assertThat(raft(0, "status", "--node", "http://" + plain)).contains("a  follower");
    assertThat(raft(2, "status", "--node", "tls://" + plain)).contains("https://HOST:PORT");
  }

  @Test
  void a_backup_into_a_directory_creates_a_verifiable_backup_set() throws Exception {
    String plain = serveWithToken();
    Path sets = Files.createDirectory(Path.of(file("sets")));
    assertThat(raft(1, "backup", sets.toString(), "--node", plain)).contains("the disk is full");
    assertThat(sets).isEmptyDirectory();
    assertThat(raft(1, "backup", "--verify", sets.toString())).contains("cannot be restored");

    byte[] state = new byte[9];
    String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(state));
    var header =
        new BackupHeader(
            new GroupIdentity("c", "kv", 1),
            new LogPosition(1, 1),
            0,
            Instant.EPOCH,
            state.length,
            hash);
    node.backup = BackupFile.of(header, new ByteArrayInputStream(state)).readAllBytes();
    for (int i = 0; i < 3; i++) {
      assertThat(raft(0, "backup", sets.toString(), "--node", plain, "--keep", "2"))
          .contains("is complete, with backups of kv");
    }
    assertThat(BackupSets.in(sets).finished()).hasSize(2);
    assertThat(raft(0, "backup", "--verify", sets.toString()))
        .contains("set-000003-", "can be restored");

    assertThat(raft(2, "backup", sets.toString(), "--node", plain, "--keep", "0"))
        .contains("1 or more");
    assertThat(raft(2, "backup", file("none"), "--member", plain)).contains("create or mount it");
    assertThat(raft(2, "recover", sets.toString(), "--empty")).contains("needs --group");
  }

  @Test
  void a_backup_that_fails_says_whether_the_member_or_the_file_is_the_cause() {
    String plain = serveWithToken();
    assertThat(raft(1, "backup", file("kv.backup"), "--node", plain))
        .contains("at a, no snapshot: the disk is full");
    node.backup = new byte[] {1};
    assertThat(raft(1, "backup", file("kv.backup"), "--node", plain))
        .contains("at a, the downloaded backup is incomplete or damaged");
    String tooLong = file("k".repeat(250));
    assertThat(raft(1, "backup", tooLong, "--node", plain))
        .contains(tooLong + " cannot be written");
  }

  @Test
  void invalid_tls_files_are_reported_only_when_https_is_used() {
    String plain = "127.0.0.1:" + serve(HttpProtection.none());
    variables.put(AUTHORITIES, file("none.crt"));
    raft(0, "status", "--node", plain);
    assertThat(raft(2, "status", "--node", "https://" + plain)).contains(AUTHORITIES, "none.crt");
    variables.put(CERTIFICATE, file("worker.crt"));
    assertThat(raft(2, "status", "--node", "https://" + plain)).contains(KEY, "set together");
  }

  @Test
  void a_local_cluster_is_asked_over_https_and_with_the_token_that_its_file_names(
      @TempDir Path data) throws IOException {
    String members =
        "pekko-raft.node.members = [{ id = a, host = \"127.0.0.1\", port = 1, http-port = %d }]\n"
                .formatted(serve("node"))
            + "pekko-raft.node.http.token-file = \"%s\"\n".formatted(file("token"));
    for (String certificate : List.of("node.crt", "${PEKKO_RAFT_NODE_ID}\".crt\"")) {
      Files.writeString(
          data.resolve("cluster.conf"),
          members + "pekko-raft.node.http.tls.certificate = " + certificate);
      raft(0, "status", "--data", data.toString());
    }
    Files.writeString(data.resolve("cluster.conf"), members);
    raft(1, "status", "--data", data.toString());
    variables.put("PEKKO_RAFT_HTTP_CERTIFICATE", file("node.crt"));
    raft(0, "status", "--data", data.toString());
  }

  @Test
  void a_file_is_loaded_over_https() throws Exception {
    Files.writeString(directory.resolve("keys.txt"), "first\nsecond\n");
    String address = "https://127.0.0.1:" + serve("node");
    Program.java(LoadCommand.class, "-XX:TieredStopAtLevel=1")
        .with("--node", address, "--file", file("keys.txt"), "--timeout", "30s")
        .variables(variables)
        .variable("PEKKO_RAFT_HTTP_TOKEN_FILE", file("token"))
        .output();
    assertThat(node.store.view().entries()).containsOnlyKeys("first", "second");
  }
}
