package io.pekkoraft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling restart of three member processes. Each holds a lock and a leader latch when it
 * gets SIGTERM, and at least one is also the Raft leader at that moment. The test measures real
 * time, so it needs an idle machine:
 *
 * <pre>mvn -pl :system-tests -am verify -Dtest=None -Dit.test=RollingHoldersIT</pre>
 */
@Tag("extended")
class RollingHoldersIT {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final List<String> HELD = List.of("lock", "latch");

  private final List<Integer> ports = FreePorts.take(IDS.size());
  private final ChildProcesses processes = new ChildProcesses();

  /** The time of the latest report from each child process, keyed by node id and report kind. */
  private final Map<String, Long> reported = new ConcurrentHashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AfterEach
  void stop() {
    processes.endAll();
  }

  @Test
  void a_lock_and_a_latch_move_to_the_next_process_within_a_second_of_each_sigterm()
      throws IOException {
    for (String id : IDS) {
      start(id);
    }
    IDS.forEach(this::stand);
    HELD.forEach(held -> take("a", "got-" + held));
    for (String id : IDS) {
      String next = IDS.get((IDS.indexOf(id) + 1) % IDS.size());
      long signalled = System.nanoTime();
      processes.get(id).terminate();
      for (String held : HELD) {
        long got = take(next, "got-" + held);
        Duration took = Duration.ofNanos(got - signalled);
        System.out.printf("the %s moved from %s to %s in %d ms%n", held, id, next, took.toMillis());
        assertThat(took)
            .as("the %s of %s", held, id)
            .isBetween(Duration.ZERO, Duration.ofSeconds(1));
        assertThat(got - take(id, "lost-" + held))
            .as("the old holder gave up before the new one took over")
            .isPositive();
      }
      processes.get(id).awaitEnd(Waiting.PATIENCE);
      start(id);
      stand(id);
    }
  }

  private void start(String id) throws IOException {
    processes.put(
        id,
        ChildProcess.start(
            List.of(),
            HolderProcess.class,
            List.of(configuration(id)),
            directory.resolve(id + ".log"),
            report -> reported.put(id + " " + report.kind(), report.number(0))));
  }

  private void stand(String id) {
    take(id, "ready");
    processes.get(id).tell("stand");
    take(id, "queued");
  }

  /** Waits for a report, and returns its time. */
  private long take(String id, String kind) {
    String key = id + " " + kind;
    Waiting.until(key, () -> reported.containsKey(key), () -> reported + "; logs in " + directory);
    return Objects.requireNonNull(reported.remove(key));
  }

  private String configuration(String id) {
    String members = ChildProcesses.members(IDS, this::port);
    return """
    include classpath("pekko-raft-application.conf")
    pekko.actor.provider = remote
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    pekko-raft.node { id = %s, data-dir = "%s", members = [ %s ] }
    pekko-raft.persistence.journal.segment-size = 1 MiB
    """
        .formatted(port(id), id, directory.resolve(id), members);
  }

  private int port(String id) {
    return ports.get(IDS.indexOf(id));
  }
}
