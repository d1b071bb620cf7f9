package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves four journal partitions, stored in RocksDB, between six processes. Each process keeps
 * writing and querying events meanwhile.
 */
@Tag("extended")
@Tag("journal")
class PlacementIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String ALL = "abcdef";

  /** Members retain little log, so that a new replica has to fetch the whole RocksDB store. */
  private static final String SETTINGS =
      """
      include classpath("pekko-raft-journal.conf")
      pekko.actor.provider = remote
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
      pekko-raft {
        node { id = %s, data-dir = "%s", members = %s, join = %b }
        journal { partitions = 4, replicas = 3, store { cache = 4 MiB, write-buffers = 8 MiB } }
        retained-log-bytes = 64 KiB
        persistence.journal.segment-size = 4 MiB
      }
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(ALL.length());
  private final ChildProcesses processes = new ChildProcesses();
  private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    processes.kill(processes.ids(), PATIENCE);
  }

  @Test
  void no_write_fails_and_no_event_is_skipped_while_scaling_to_six_nodes_and_back()
      throws Exception {
    for (String id : each("abc")) {
      start(id, "abc");
    }
    await("a history", "abc", (id, state) -> state.number(1) > 1_000);
    tell("abc", "commit");

    for (String id : each("def")) {
      start(id, "a" + id);
    }
    await("two partitions", ALL, (id, state) -> isSettled(state) && stores(id) == 2);
    tell("def", "retire");
    await(
        "the first placement",
        ALL,
        (id, state) -> isSettled(state) && stores(id) == ("abc".contains(id) ? 4 : 0));

    tell(ALL, "end");
    await("the last writes", ALL, (id, state) -> !Boolean.parseBoolean(state.text(2)));
    long events = tell(ALL, "report").stream().mapToLong(state -> state.number(0)).sum();
    await("all " + events + " events", ALL, (id, state) -> state.number(1) == events);
  }

  private static boolean isSettled(Report state) {
    return Boolean.parseBoolean(state.text(3));
  }

  private long stores(String id) {
    return new Partitioning("journal", 4)
        .groups().stream()
            .filter(name -> Files.exists(directory.resolve(id + "/data/group-" + name + "/store")))
            .count();
  }

  private void start(String id, String listed) throws IOException {
    Path own = Files.createDirectory(directory.resolve(id));
    List<String> members =
        each(listed).stream()
            .map(one ->
                "{ id = %s, host = 127.0.0.1, port = %d }"
                    .formatted(one, ports.get(ALL.indexOf(one))))
            .toList();
    String config =
        SETTINGS.formatted(
            ports.get(ALL.indexOf(id)), id, own.resolve("data"), members, !listed.equals("abc"));
    processes.startJournal(id, PlacedProcess.class, config, own, reports::add);
  }

  private List<Report> tell(String ids, String line) throws InterruptedException {
    List<Report> answers = new ArrayList<>();
    for (String id : each(ids)) {
      processes.get(id).tell(line);
      Report answer = reports.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      assertThat(answer)
          .as("the answer of %s; see %s", id, directory)
          .isNotNull()
          .matches(report -> report.kind().equals("state"));
      answers.add(answer);
    }
    return answers;
  }

  private void await(String what, String ids, BiPredicate<String, Report> condition) {
    for (String id : each(ids)) {
      Waiting.await("%s at %s; see %s".formatted(what, id, directory))
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> condition.test(id, tell(id, "report").get(0)));
    }
  }
}
