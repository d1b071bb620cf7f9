package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the current manual, with the current {@code raft} tool, on a cluster of an earlier
 * release. Each journal partition has three replicas. The nodes run {@link ProceduresNode}.
 */
@Tag("extended")
@Tag("journal")
class ProceduresIT {
  private static final String IDS = "abcd";
  private static final String ASK = " --member carts-a:2551";
  private static final String APPLICATION =
      """
      include classpath("pekko-raft-journal.conf")
      include classpath("pekko-raft-cluster.conf")
      include file("members.conf")
      pekko {
        actor.provider = cluster
        remote.artery.canonical { hostname = 127.0.0.1, port = ${PORT} }
        cluster.seed-nodes = ["pekko://carts@127.0.0.1:"${SEED}]
        coordinated-shutdown.exit-jvm = on
      }
      pekko-raft {
        node { id = ${ID}, data-dir = data, join = ${JOIN} }
        election-timeout = 2 s
        downing.stop-after = 8 s
        journal { partitions = 4, replicas = 3 }
        journal.store { cache = 4 MiB, write-buffers = 8 MiB }
        persistence.journal.segment-size = 4 MiB
      }
      """;

  private final int port = FreePorts.takeConsecutive(IDS.length());
  private final Map<Character, RunningProgram> nodes = new HashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void configure() throws IOException {
    Files.writeString(directory.resolve("application.conf"), APPLICATION);
  }

  @AfterEach
  void end() {
    kill(IDS);
  }

  @Test
  void an_upgrade_of_all_members_that_holds_the_journals_version_back_can_be_rolled_back()
      throws Exception {
    String held = "pekko-raft.without-features = [journal-3]";
    assertThat(Page.of("docs/operations/upgrade.md").text()).contains(held);
    Files.writeString(directory.resolve("application.conf"), APPLICATION + held);
    String old = ReleaseBuild.build(Release.newest(), directory.resolve("release"));
    start(old, "abc", "abc");
    add("1", "1");
    restartInTurn(Program.CLASS_PATH, "2", "1+2");
    restartInTurn(old, "3", "1+2+3");
    kill("b");
    add("4", "1+2+3+4");
  }

  private void restartInTurn(String build, String item, String expected) throws IOException {
    for (char id : List.of('c', 'b', 'a')) {
      try (RunningProgram node = Objects.requireNonNull(nodes.remove(id))) {
        node.terminate();
        node.awaitEnd();
      }
      start(build, String.valueOf(id), "abc");
      addAt(id, item, expected);
    }
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_tool_replaces_a_storage_node_that_runs_an_older_release(Release release)
      throws Exception {
    String build = ReleaseBuild.build(release, directory.resolve("release"));
    start(build, "abc", "abc");
    add("1", "1");

    start(build, "d", "abd");
    follow("raft replace c d" + ASK + " --wait 1h");
    kill("c");
    follow("raft add d" + ASK);
    follow("raft transfer b" + ASK);
    kill("b");
    add("2", "1+2");
    assertThat(follow("raft health" + ASK))
        .contains("coordination: 2 of 3", "journal-3-of-4: 2 of 3");
  }

  private void start(String build, String ids, String listed) throws IOException {
    char seed = nodes.keySet().stream().min(Character::compare).orElse('a');
    List<String> members =
        listed
            .chars()
            .mapToObj(id ->
                "{ id = %c, host = 127.0.0.1, port = %d }".formatted(id, port + IDS.indexOf(id)))
            .toList();
    for (int n = 0; n < ids.length(); n++) {
      char id = ids.charAt(n);
      Path home = Files.createDirectories(home(id));
      Files.writeString(home.resolve("members.conf"), "pekko-raft.node.members = " + members);
      nodes.put(
          id,
          Program.java(
                  directory + File.pathSeparator + build,
                  ProceduresNode.class.getName(),
                  List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"))
              .in(home)
              .variable("ROCKSDB_SHAREDLIB_DIR", home)
              .variable("ID", id)
              .variable("PORT", port + IDS.indexOf(id))
              .variable("SEED", port + IDS.indexOf(seed))
              .variable("JOIN", id == 'd')
              .start());
    }
    nodes.values().forEach(node -> node.awaitOutput("carts started"));
  }

  private Path home(char id) {
    return directory.resolve(String.valueOf(id));
  }

  private void kill(String ids) {
    List<RunningProgram> killed =
        ids.chars().mapToObj(id -> nodes.remove((char) id)).filter(Objects::nonNull).toList();
    killed.forEach(RunningProgram::kill);
    killed.forEach(RunningProgram::close);
  }

  private void add(String item, String expected) {
    addAt('a', item, expected);
  }

  private void addAt(char id, String item, String expected) {
    RunningProgram node = Objects.requireNonNull(nodes.get(id));
    Waiting.until(
        "all carts have " + expected,
        () -> {
          node.tell(item);
          String line;
          do {
            line = node.nextLine().orElseThrow(() -> new AssertionError(node.output()));
          } while (!line.startsWith("carts: "));
          return line.equals("carts: [" + expected + "]");
        },
        node::output);
  }

  /** Checks that the manual contains the command, and runs it. */
  private String follow(String command) throws IOException {
    assertThat(Page.of("docs/operations/members.md").blocks("sh").stream().flatMap(String::lines))
        .contains(command);
    return run(command);
  }

  private String run(String command) {
    String raft =
        "raft() { echo yes | \"$JAVA\" -XX:TieredStopAtLevel=1 io.pekkoraft.cli.RaftCommand \"$@\";"
            + " }; ";
    String here = command.replace("carts-a:2551", "127.0.0.1:" + port);
    return Program.of("bash", "-c", raft + here)
        .variable("JAVA", Path.of(System.getProperty("java.home"), "bin", "java"))
        .variable("CLASSPATH", directory + File.pathSeparator + Program.CLASS_PATH)
        .in(home('a'))
        .output();
  }
}
