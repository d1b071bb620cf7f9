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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the manual's procedures for a Cluster application with four partitions, and then kills one
 * more node. {@code raft} runs from the application's class path, without its variables.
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
        journal { partitions = 4, replicas = ${REPLICAS} }
        journal.store { cache = 4 MiB, write-buffers = 8 MiB }
        persistence.journal.segment-size = 4 MiB
      }
      """;

  private final int port = FreePorts.takeInARow(IDS.length());
  private final Map<Character, RunningProgram> nodes = new HashMap<>();

  private String build = Program.CLASS_PATH;
  private String replicas = "all";
  private boolean joins = true;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void writeConfiguration() throws IOException {
    Files.writeString(directory.resolve("application.conf"), APPLICATION);
    Files.createDirectory(directory.resolve("backups"));
  }

  @AfterEach
  void end() {
    kill(IDS);
  }

  @Test
  void a_node_is_replaced_and_the_others_need_no_new_list() throws Exception {
    form();
    replaceAndLoseAnother();
    start("b", "abc");
    awaitThreeVoters();
    follow('a', "members", "raft remove d" + ASK + " --wait 1h");
    kill("d");
    add("3", "1+2+3");
  }

  @Test
  void members_of_the_last_release_with_placed_partitions_are_replaced_too() throws Exception {
    build = ReleaseBuild.build(Release.V0_3_0, directory.resolve("release"));
    replicas = "3";
    joins = false;
    form();
    joins = true;
    replaceAndLoseAnother();
  }

  private void replaceAndLoseAnother() throws Exception {
    start("d", "abd");
    follow('a', "members", "raft replace c d" + ASK + " --wait 1h");
    kill("c");
    follow('a', "members", "raft add d" + ASK);
    follow('a', "members", "raft transfer b" + ASK);
    kill("b");
    add("2", "1+2");
    assertThat(follow('a', "members", "raft health" + ASK))
        .contains("coordination: 2 of 3", "journal-3-of-4: 2 of 3");
  }

  @Test
  void placed_partitions_are_restored() throws Exception {
    replicas = "3";
    form();
    follow('a', "backup", "raft backup /var/backups/carts" + ASK + " --keep 7");
    follow('a', "backup", "raft backup --verify /var/backups/carts");
    add("lost", "1+lost");

    rebuildAndLoseAnother(
        "backup", "raft restore /var/backups/carts --into /var/lib/carts --id a --replace");
  }

  @Test
  void one_survivor_is_recovered() throws Exception {
    form();
    type('a', "raft transfer a" + ASK); // so that it has all writes

    rebuildAndLoseAnother("lost-majority", "raft recover /var/lib/carts");
  }

  private void rebuildAndLoseAnother(String page, String command) throws Exception {
    kill("abc");
    follow('a', page, command);
    follow('b', page, "mv /var/lib/carts /var/lib/carts.old");
    follow('c', page, "mv /var/lib/carts /var/lib/carts.old");
    start("abc", "abc");

    awaitThreeVoters();
    add("2", "1+2");
    kill("b");
    add("3", "1+2+3");
  }

  private void form() throws Exception {
    start("abc", "abc");
    if (joins) {
      type('a', "raft init" + ASK);
    }
    add("1", "1");
  }

  private void start(String ids, String listed) throws IOException {
    List<String> members =
        listed
            .chars()
            .mapToObj(
                id ->
                    "{ id = %c, host = 127.0.0.1, port = %d }"
                        .formatted(id, port + IDS.indexOf(id)))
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
              .variable("SEED", port)
              .variable("JOIN", joins)
              .variable("REPLICAS", replicas)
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
    RunningProgram a = Objects.requireNonNull(nodes.get('a'));
    Waiting.until(
        "all carts have " + expected,
        () -> {
          a.tell(item);
          String line;
          do {
            line = a.nextLine().orElseThrow(() -> new AssertionError(a.output()));
          } while (!line.startsWith("carts: "));
          return line.equals("carts: [" + expected + "]");
        },
        a::output);
  }

  private void awaitThreeVoters() {
    Waiting.await("three voters that answer in each group")
        .until(
            () -> shell('a', "raft members" + ASK).run().output(),
            tables ->
                Stream.of(tables.split("\n\n", -1))
                    .allMatch(
                        table ->
                            table
                                    .lines()
                                    .filter(
                                        line ->
                                            line.matches(". +(leads|votes) +(has all|lacks) .*"))
                                    .count()
                                == 3));
  }

  /** Types a command that has to stand on the page. */
  private String follow(char id, String page, String command) throws IOException {
    assertThat(
            Page.of("docs/operations/" + page + ".md").blocks("sh").stream().flatMap(String::lines))
        .contains(command);
    return type(id, command);
  }

  private String type(char id, String command) {
    return shell(id, command).output();
  }

  private Program shell(char id, String command) {
    String raft =
        "raft() { echo yes | \"$JAVA\" -XX:TieredStopAtLevel=1 io.pekkoraft.cli.RaftCommand \"$@\";"
            + " }; ";
    String here =
        command
            .replace("carts-a:2551", "127.0.0.1:" + port)
            .replace("/var/lib/carts", "data")
            .replace("/var/backups/carts", "'" + directory.resolve("backups") + "'");
    return Program.of("bash", "-c", raft + here)
        .variable("JAVA", Path.of(System.getProperty("java.home"), "bin", "java"))
        .variable("CLASSPATH", directory + File.pathSeparator + Program.CLASS_PATH)
        .in(home(id));
  }
}
