package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a client that reconnects to a journal whose history has been replaced. Nodes a, b and c
 * store the journal in RocksDB, and node d is the client.
 */
@Tag("extended")
@Tag("journal")
class ReplacedJournalIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String ALL = "abcd";
  private static final String SETTINGS =
      """
      include classpath("pekko-raft-journal.conf")
      pekko.actor.provider = remote
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
      pekko-raft {
        node.members = %s
        journal.store { cache = 4 MiB, write-buffers = 8 MiB }
        persistence.journal.segment-size = 4 MiB
      }
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(ALL.length());
  private final ChildProcesses processes = new ChildProcesses();
  private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();

  @BeforeEach
  void storeAnEvent() throws Exception {
    start(ALL, "data");
    assertThat(ask("d", "old")).isEqualTo("old");
    assertThat(ask("a", "+")).isEqualTo("old+"); // Ensures that node a has all events.
  }

  @AfterEach
  void stop() {
    processes.kill(processes.ids(), PATIENCE);
  }

  @Test
  void a_client_does_not_return_to_a_journal_that_a_recovery_has_replaced() throws Exception {
    kill(ALL);
    ByteArrayOutputStream plan = new ByteArrayOutputStream();
    String survivor = directory.resolve("a/data").toString();
    assertThat(Tools.recover(InputStream.nullInputStream(), plan, survivor, "--yes"))
        .as(() -> plan.toString(UTF_8))
        .isZero();
    start("ad", "data");
    assertThat(ask("d", "new")).isEqualTo("old+new");

    kill("a");
    start("bc", "data");
    assertThat(ask("d", "between")).isEqualTo("stopped");
    assertThat(ask("d", "health")).contains("a recovery or restore has replaced");

    // No node has joined the recovered group yet, so node a would refuse to replace a working one.
    kill("bc");
    start("a", "data");
    assertThat(ask("d", "!")).isEqualTo("old+new!");
  }

  @Test
  void a_client_rejects_the_empty_journal_of_members_started_without_their_volumes()
      throws Exception {
    kill("abc");
    start("abc", "unmounted");
    assertThat(ask("d", "between")).isEqualTo("stopped");
    assertThat(ask("d", "health")).contains("was formed separately");

    kill("abc");
    start("abc", "data");
    assertThat(ask("d", "!")).isEqualTo("old+!");
  }

  /** Starts processes, and waits until they are ready. */
  private void start(String ids, String dataDirectory) throws IOException, InterruptedException {
    List<String> members =
        each("abc").stream()
            .map(id -> "{ id = %s, host = 127.0.0.1, port = %d }".formatted(id, port(id)))
            .toList();
    for (String id : each(ids)) {
      Path own = Files.createDirectories(directory.resolve(id));
      String member =
          "pekko-raft.node { id = %s, data-dir = \"%s\" }"
              .formatted(id, own.resolve(dataDirectory));
      processes.startJournal(
          id,
          DiaryProcess.class,
          SETTINGS.formatted(port(id), members) + (id.equals("d") ? "" : member),
          own,
          reports::add);
    }
    for (String id : each(ids)) {
      ask(id, "ready");
    }
  }

  private int port(String id) {
    return ports.get(ALL.indexOf(id));
  }

  private void kill(String ids) {
    each(ids).forEach(id -> processes.kill(List.of(id), PATIENCE));
  }

  private String ask(String id, String line) throws InterruptedException {
    processes.get(id).tell(line);
    Report answer = reports.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(answer)
        .as("the answer of %s to '%s'; see %s", id, line, directory)
        .isNotNull()
        .matches(report -> report.kind().equals("answer"));
    return String.join(" ", answer.fields());
  }
}
