package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.transport.tls.GroupSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three servers on hosts of their own, with a secret and a token, and forms their group with
 * {@code raft init}. The hosts are network namespaces, which need root.
 */
@Tag("extended")
class SafeDefaultsIT {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final List<Integer> ALL = List.of(0, 1, 2);
  private static final String VARIABLE = "PEKKO_RAFT_SECRET";
  private static final String SECRET = GroupSecret.random();
  private static final String TOKEN = "a-token-for-this-test";

  private final Namespaces network = Namespaces.createForTest(List.of("a", "b", "c", "other"));
  private MemberProcesses members;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void formAndWrite() throws IOException {
    members = new MemberProcesses(IDS, directory, network);
    Path token = Files.writeString(directory.resolve("token"), TOKEN);
    network.setVariables(Map.of(VARIABLE, SECRET, "PEKKO_RAFT_HTTP_TOKEN_FILE", token.toString()));
    startAll();
    awaitThatAllAskForInit();
    raft("a", "init", "--yes").output();
    awaitAnswer("204", 0, "/kv/tea", "-X", "PUT", "-d", "green");
  }

  @AfterEach
  void end() throws IOException {
    members.close();
    network.close();
  }

  @Test
  void another_host_gets_a_backup_only_with_the_secret() throws IOException {
    Path backup = Files.createDirectory(directory.resolve("backups"));

    network.setVariables(Map.of());
    assertRefused(raft("other", "backup", backup), "needs the group's secret");
    network.setVariables(Map.of(VARIABLE, GroupSecret.random()));
    assertRefused(raft("other", "backup", backup), "has another secret");
    assertThat(backup).isEmptyDirectory();
    for (String path : List.of("/backup", "/kv/tea")) {
      assertThat(curl(0, path).output()).endsWith("401");
    }

    network.setVariables(Map.of(VARIABLE, SECRET));
    raft("other", "backup", backup, "--timeout", "20s").output();
    assertThat(backup).isNotEmptyDirectory();
  }

  @Test
  void three_members_that_start_without_their_volumes_confirm_nothing() throws IOException {
    ALL.forEach(members::kill);
    for (int node : ALL) {
      Files.move(members.data(node), directory.resolve("volume-" + node));
      Files.delete(members.log(node));
    }
    startAll();
    awaitThatAllAskForInit();
    for (int node : ALL) {
      awaitAnswer("200", node, "/alive");
      assertThat(ask(node, "/kv/tea", "-X", "PUT", "-d", "black")).endsWith("503");
      assertThat(ask(node, "/kv/tea")).endsWith("503");
      assertThat(ask(node, "/ready")).endsWith("503");
    }

    ALL.forEach(members::kill);
    for (int node : ALL) {
      Files.move(members.data(node), directory.resolve("mount-point-" + node));
      Files.move(directory.resolve("volume-" + node), members.data(node));
    }
    startAll();
    ALL.forEach(node -> awaitAnswer("green200", node, "/kv/tea"));
  }

  private static void assertRefused(Program command, String reason) {
    Program.Ended ended = command.run();
    assertThat(ended.output()).contains(reason);
    assertThat(ended.exitCode()).isNotZero();
  }

  private void startAll() throws IOException {
    for (int node : ALL) {
      members.start(node);
    }
  }

  private void awaitThatAllAskForInit() {
    for (int node : ALL) {
      Waiting.await("the log " + members.log(node) + " names raft init")
          .until(() -> Files.readString(members.log(node)).contains("raft init"));
    }
  }

  /** Returns the command {@code raft}, which runs on the given host and asks the first member. */
  private Program raft(String host, Object... words) {
    return Program.java(RaftCommand.class, "-XX:TieredStopAtLevel=1")
        .with(words)
        .with("--member", members.processes().get(0))
        .under(around(host));
  }

  /** Returns a request from the other host, which prints the body and then the status. */
  private Program curl(int node, String path) {
    return Program.of("curl", "-s", "--noproxy", "*", "-w", "%{http_code}")
        .with(members.addresses().get(node) + path)
        .under(around("other"));
  }

  private String ask(int node, String path, Object... options) {
    return curl(node, path)
        .with("-H", "Authorization: Bearer " + TOKEN)
        .with(options)
        .run()
        .output();
  }

  private void awaitAnswer(String end, int node, String path, Object... options) {
    Waiting.await(path + "; logs in " + directory)
        .pollInterval(Duration.ofMillis(300))
        .until(() -> ask(node, path, options), answer -> answer.endsWith(end));
  }

  private List<String> around(String host) {
    return Objects.requireNonNull(network.around().get(host));
  }
}
