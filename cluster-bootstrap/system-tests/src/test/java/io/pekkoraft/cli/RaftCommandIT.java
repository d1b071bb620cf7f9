package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code raft} against three server processes. The last test kills two of them. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftCommandIT {
  private Path directory;
  private ProcessGroup group;
  private Map<String, String> variables;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    group = new ProcessGroup(directory);
    for (String id : ProcessGroup.IDS) {
      group.start(id);
    }
    group.awaitLeader();
    variables = Map.of("PEKKO_RAFT_TOOL_NODES", group.client("a").address());
  }

  @AfterAll
  void stop() {
    group.close();
  }

  private Run raft(Object... arguments) {
    return raft(new byte[0], arguments);
  }

  private Run raft(byte[] input, Object... arguments) {
    return Run.raft(
        variables,
        input,
        Stream.concat(Stream.of("--timeout", "1m", "--wait", "2m"), Stream.of(arguments))
            .toArray());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--map=m"})
  void keys_are_written_read_listed_and_deleted(String map) {
    Function<String, Object[]> words = line -> (line + " " + map).strip().split(" ");
    for (String key : List.of("p/..", "p/a+b?c=%41&d#", "p/é", "q")) {
      raft(words.apply("put " + key + " v")).done();
    }
    assertThat(raft(words.apply("get p/é")).done()).isEqualTo("v");
    raft(new byte[] {-1, 0}, words.apply("put p/binary")).done();
    assertThat(raft(words.apply("get p/binary --json")).done()).contains("\"base64\":\"/wA=\"");
    assertThat(raft(words.apply("list p/")).done().lines())
        .containsExactly("p/..", "p/a+b?c=%41&d#", "p/binary", "p/é");

    raft(words.apply("delete p/é")).done();
    assertThat(raft(words.apply("get p/é")).endsWith(1).out()).isEmpty();
    assertThat(raft(words.apply("delete --prefix p/")).done()).isEqualTo("3 deleted\n");
    assertThat(raft(words.apply("list --values")).done()).isEqualTo("q\tv\n");
    assertThat(raft(words.apply("delete --all")).done()).isEqualTo("1 deleted\n");
  }

  @Test
  void a_conditional_put_succeeds_only_with_the_current_revision_of_the_key() {
    long revision =
        JsonFields.parse(raft("put", "--map=c", "k", "1", "--if=0", "--json").done())
            .number("index");
    assertThat(raft("put", "--map=c", "k", "2", "--if=0", "--json").endsWith(1).out())
        .contains("NotMet");
    raft("put", "--map=c", "k", "2", "--if", revision, "--ttl=2h").done();
  }

  private RunningProgram lock(String name, String timeToLive, String script) throws IOException {
    return Tool.start(
        RaftCommand.class, variables, "lock", name, "--ttl", timeToLive, "--", "sh", "-c", script);
  }

  private List<String> owners(String name) {
    NodeClient node = group.client("a");
    return node.send(node.request("/locks/" + name))
        .json()
        .objects("owners", one -> one.text("owner") + "&token=" + one.number("token"));
  }

  @Test
  void raft_lock_provides_the_token_returns_the_exit_code_and_releases_the_lock()
      throws IOException {
    Path file = directory.resolve("tokens");
    for (int i = 0; i < 2; i++) {
      raft(
              "lock",
              "l",
              "--ttl=5m",
              "--",
              "sh",
              "-c",
              "echo $PEKKO_RAFT_LOCK_TOKEN >> \"$0\"; exit 7",
              file)
          .endsWith(7);
    }
    assertThat(Files.readAllLines(file).stream().map(Long::valueOf))
        .hasSize(2)
        .isSorted()
        .doesNotHaveDuplicates();
    raft("lock", "l", "--ttl=5m", "--", directory.resolve("missing")).endsWith(127);
    assertThat(owners("l")).isEmpty();
  }

  @Test
  void a_lock_excludes_others_until_a_signal_ends_its_holder() throws Exception {
    try (RunningProgram holder =
        lock("held", "5m", "trap 'echo ends; exit' TERM; echo runs; sleep 600 & wait")) {
      holder.awaitOutput("runs");
      assertThat(raft("lock", "held", "--wait=0", "--", "true").endsWith(75).err())
          .contains("not obtained");
      holder.terminate();
      holder.awaitEnd();
      assertThat(holder.output()).contains("ends");
      assertThat(owners("held")).isEmpty();
    }
  }

  private long waiters(String name) {
    NodeClient node = group.client("a");
    return node.send(node.request("/locks/" + name)).json().number("waiting");
  }

  @Test
  void a_waiter_keeps_its_queue_position_until_it_is_terminated() throws Exception {
    NodeClient node = group.client("a");
    String ann = "/locks/queue?owner=ann";
    node.send(node.request(ann + "&ttl=5m").POST(BodyPublishers.noBody())).close();
    try (RunningProgram first = lock("queue", "5m", "echo runs; exec sleep 600")) {
      Waiting.until("the first waits", () -> waiters("queue") == 1, first::output);
      try (RunningProgram second = lock("queue", "5m", "echo runs; exec sleep 600")) {
        Waiting.until("the second waits", () -> waiters("queue") == 2, second::output);
        first.awaitOutput("waiting for queue"); // its first request for the lock has timed out
        node.send(node.request(ann).DELETE()).close();
        assertThat(owners("queue")).singleElement().asString().contains("-" + first.pid() + "-");

        second.terminate();
        assertThat(second.awaitEnd()).isEqualTo(143);
        assertThat(waiters("queue")).isZero();
      }
      first.terminate();
      first.awaitEnd();
    }
  }

  @Test
  void a_command_that_ignores_sigterm_is_killed_when_its_lock_is_lost() throws Exception {
    try (RunningProgram holder = lock("lost", "15s", "trap '' TERM; echo runs; sleep 600")) {
      holder.awaitOutput("runs");
      NodeClient node = group.client("a");
      for (String owner : owners("lost")) {
        node.send(node.request("/locks/lost?owner=" + owner).DELETE()).close();
      }
      assertThat(holder.awaitEnd()).as(holder.output()).isEqualTo(76);
      assertThat(holder.output()).contains("the lock was lost");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void a_watch_survives_the_loss_of_its_node_and_the_health_check_fails_without_a_majority()
      throws Exception {
    assertThat(raft("health").done()).contains(" leads.");
    raft("put", "--map=w", "k", "1").done();
    try (RunningProgram watch =
        Tool.start(RaftCommand.class, variables, "watch", "--map=w", "--existing", "--count=1")) {
      watch.awaitOutput("put\tk\t1");
      group.kill("a");
      raft("put", "--map=w", "k", "2", "--node", group.client("b").address()).done();
      assertThat(watch.awaitEnd()).as(watch.output()).isZero();
      assertThat(watch.output().lines().filter(line -> line.startsWith("put")))
          .containsExactly("put\tk\t1", "put\tk\t2");
    }
    String c = group.client("c").address();
    group.kill("b");
    Waiting.until("health fails", () -> raft("health", "--node", c).code() == 1, group::output);
    assertThat(raft("status", "--check", "--node", c).endsWith(1).out())
        .contains("a  does not answer", "writes fail");
    assertThat(raft("get", "--map=w", "k", "--stale", "--node", c).done()).isIn("1", "2");
  }
}
