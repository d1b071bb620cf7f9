package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that restart after losing their data directories. Each node is a process that stores
 * the journal in RocksDB.
 */
@Tag("extended")
@Tag("journal")
class LostDisksIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String ALL = "abcdefg";
  private static final String JOIN = "pekko-raft.node.join = true\n";

  private static final String SETTINGS =
      """
      include classpath("pekko-raft-journal.conf")
      pekko.actor.provider = remote
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
      pekko-raft {
        node { id = %s, data-dir = "%s", members = %s }
        journal.store { cache = 4 MiB, write-buffers = 8 MiB }
        persistence.journal.segment-size = 4 MiB
      }
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(ALL.length());
  private final ChildProcesses processes = new ChildProcesses();
  private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
  private final Map<String, Path> homes = new TreeMap<>();
  private int starts;

  @AfterEach
  void stop() {
    processes.kill(processes.ids(), PATIENCE);
  }

  @Test
  void the_founders_rejoin_the_journal_after_their_whole_zone_loses_its_disks() throws Exception {
    String placed = "pekko-raft.journal { replicas = 3, zone = %s }\n";
    start("abc", "abc", placed.formatted("z1"));
    await("abc", "health", "ready"::equals);
    assertThat(ask("a", "old")).isEqualTo("old");
    for (String id : each("defg")) {
      start(id, "a" + id, JOIN + placed.formatted("de".contains(id) ? "z2" : "z3"));
      await(id, "health", "ready"::equals);
    }
    await("d", "replicas", said -> said.matches("7 nodes, \\[[abc], [de], [fg]]"));
    await(ALL, "health", "ready"::equals);

    kill("abc");
    assertThat(ask("d", "+d")).isEqualTo("old+d");
    start("abc", "abc", placed.formatted("z1"));

    await(ALL, "health", "ready"::equals);
    assertThat(ask("a", "+a")).isEqualTo("old+d+a");
    assertThat(ask("g", "+g")).isEqualTo("old+d+a+g");
  }

  @Test
  void after_losing_all_disks_the_nodes_wait_for_an_operator_if_backups_exist() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    String schedule = "pekko-raft.backup { every = 2 s, directory = \"%s\" }\n".formatted(backups);
    start("abc", "abc", schedule);
    await("abc", "health", "ready"::equals);
    assertThat(ask("a", "old")).isEqualTo("old");
    Waiting.await("a backup")
        .atMost(PATIENCE)
        .until(() -> !BackupSets.in(backups).finished().isEmpty());

    kill("abc");
    start("abc", "abc", schedule);

    assertThatAllWait("there is a backup of an earlier one");
    assertThat(init()).contains("warning: there is a backup", "formed: journal");
    await("abc", "health", "ready"::equals);
  }

  @Test
  void nodes_in_join_mode_form_a_journal_only_on_raft_init_even_after_all_disks_are_lost()
      throws Exception {
    start("abc", "abc", JOIN);
    await("abc", "health", said -> said.contains("raft init"));
    assertThat(init()).contains("formed: journal");
    await("abc", "health", "ready"::equals);
    assertThat(ask("a", "old")).isEqualTo("old");

    kill("abc");
    start("abc", "abc", JOIN);

    assertThatAllWait("restore a backup");
  }

  @Test
  void the_tool_fetches_verifies_and_restores_backups_and_repairs_a_partition() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    String four = "pekko-raft { journal.partitions = 4, coordination.start = at-once }\n";
    String partition =
        "journal-%d-of-4".formatted(new Partitioning("journal", 4).ofId("Diary|diary"));
    Object[] backup = {
      "backup", backups, "--member", "diaries@127.0.0.1:" + ports.get(1), "--keep", 2, "--json"
    };
    start("abc", "abc", four);
    await("abc", "health", "ready"::equals);
    assertThat(ask("a", "fill")).isEqualTo("filled");
    assertThat(ask("a", "1")).isEqualTo("1");
    assertThat(fetched(raft(0, backup))).isGreaterThan(LostDisksProcess.FILLED_BYTES);
    assertThat(ask("a", "2")).isEqualTo("12");
    assertThat(fetched(raft(0, backup))).isLessThan(LostDisksProcess.FILLED_BYTES / 4);
    raft(0, backup);
    assertThat(ask("a", "3")).isEqualTo("123");
    List<BackupSet> sets = BackupSets.in(backups).finished();
    assertThat(sets).hasSize(2);
    assertThat(raft(0, "backup", "--verify", backups)).contains("can be restored", "coordination");

    kill("a");
    assertThat(
            raft(
                0,
                "restore",
                backups,
                "--group",
                partition,
                "--into",
                data("a"),
                "--id",
                "a",
                "--replace"))
        .contains("rejoin by themselves");
    launch("a", "abc", four);
    await("abc", "voters", "3"::equals);
    await("abc", "health", "ready"::equals);
    assertThat(ask("b", "4")).isEqualTo("124");

    kill("abc");
    assertThat(raft(1, "recover", data("b"), data("c"), "--group", partition, "--yes"))
        .contains("has not lost its majority");
    assertThat(raft(0, "recover", data("c"), "--group", partition, "--yes"))
        .contains("all other groups keep their data");
    launch("abc", "abc", four);
    await("abc", "voters", "3"::equals);
    await("abc", "health", "ready"::equals);
    assertThat(ask("c", "5")).isEqualTo("1245");

    kill("a");
    assertThat(raft(0, "recover", data("a"), "--group", partition, "--empty", "--yes"))
        .contains("lost: its whole history");
    launch("a", "abc", four);
    await("abc", "voters", "3"::equals);
    await("abc", "health", "ready"::equals);
    assertThat(ask("b", "new")).isEqualTo("new");

    kill("abc");
    Files.delete(BackupSet.file(sets.get(0).directory(), partition));
    assertThat(raft(1, "backup", "--verify", backups)).contains("is not intact", partition);
    assertThat(raft(0, "restore", backups, "--into", data("a"), "--id", "a", "--replace"))
        .contains("passed over", sets.get(1).directory().toString());
    launch("a", "abc", four);
    await("a", "health", "ready"::equals);
    assertThat(ask("a", "6")).isEqualTo("126");
  }

  private static long fetched(String result) {
    Matcher bytes = Pattern.compile("\"fetched\": ?(\\d+)").matcher(result);
    assertThat(bytes.find()).as(result).isTrue();
    return Long.parseLong(bytes.group(1));
  }

  private static String raft(int exitCode, Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = Tools.raft(out, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    assertThat(code).as(out.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8);
  }

  private void assertThatAllWait(String reason) throws InterruptedException {
    await("abc", "health", said -> said.contains(reason));
    assertThat(ask("a", "new")).isEqualTo("no answer");
    for (String id : each("abc")) {
      assertThat(ask(id, "health")).contains(reason, "raft init");
    }
  }

  private String init() {
    return raft(0, "init", "--yes", "--member", "diaries@127.0.0.1:" + ports.get(0));
  }

  private Path data(String id) {
    return Objects.requireNonNull(homes.get(id)).resolve("data");
  }

  /** Starts processes, each on a new, empty data directory. */
  private void start(String ids, String listed, String settings) throws IOException {
    for (String id : each(ids)) {
      homes.put(id, Files.createDirectory(directory.resolve(id + "-" + ++starts)));
    }
    launch(ids, listed, settings);
  }

  /** Starts processes on the data directories that they had. */
  private void launch(String ids, String listed, String settings) throws IOException {
    List<String> members =
        each(listed).stream()
            .map(one ->
                "{ id = %s, host = 127.0.0.1, port = %d }"
                    .formatted(one, ports.get(ALL.indexOf(one))))
            .toList();
    for (String id : each(ids)) {
      Path own = Objects.requireNonNull(homes.get(id));
      String config =
          SETTINGS.formatted(ports.get(ALL.indexOf(id)), id, own.resolve("data"), members);
      processes.startJournal(id, LostDisksProcess.class, config + settings, own, reports::add);
    }
  }

  private void kill(String ids) {
    processes.kill(each(ids), PATIENCE);
  }

  private String ask(String id, String line) throws InterruptedException {
    processes.get(id).tell(line);
    Report answer = reports.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(answer)
        .as("the answer of %s; see %s", id, directory)
        .isNotNull()
        .matches(report -> report.kind().equals("answer"));
    return String.join(" ", answer.fields());
  }

  private void await(String ids, String question, Predicate<String> wanted) {
    for (String id : each(ids)) {
      Waiting.await("%s at %s; see %s".formatted(question, id, directory))
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> ask(id, question), wanted);
    }
  }
}
