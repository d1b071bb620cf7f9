package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.downing.actor.BusyNode.Batch;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends SIGTERM to a node whose work outlasts Coordinated Shutdown. Each test runs three processes
 * with the default timeouts, and takes about a minute.
 */
@Tag("extended")
@Tag("downing")
class BusyShutdownIT {
  private final List<Integer> ports = FreePorts.take(3);

  @TempDir Path temp;

  @Test
  void a_singleton_in_a_long_handler_has_no_successor_until_its_process_has_ended() {
    terminateHostOf(Batch.SINGLETON_HANDLER);
  }

  @Test
  void an_entity_in_a_long_handler_has_no_successor_until_its_process_has_ended() {
    terminateHostOf(Batch.ENTITY_HANDLER);
  }

  @Test
  void a_classic_singleton_that_awaits_a_future_has_no_successor_until_its_process_has_ended() {
    terminateHostOf(Batch.CLASSIC_SINGLETON_FUTURE);
  }

  private void terminateHostOf(Batch batch) {
    try (RunningProgram a = start(0, batch);
        RunningProgram b = start(1, batch);
        RunningProgram c = start(2, batch)) {
      List<RunningProgram> all = List.of(a, b, c);
      RunningProgram host = awaitHost(all);
      long signal = System.currentTimeMillis();
      host.terminate();
      host.awaitEnd();
      RunningProgram successor = awaitHost(all.stream().filter(RunningProgram::isAlive).toList());

      long ended = steps(host).max().orElseThrow() - signal;
      long began = steps(successor).min().orElseThrow() - signal;
      System.out.printf("%s: old ends after %d ms, new begins after %d ms%n", batch, ended, began);
      assertThat(began - ended)
          .as("the milliseconds between the old host's last step and the successor's first step")
          .isBetween(0L, 8000L);
    }
  }

  private static RunningProgram awaitHost(List<RunningProgram> nodes) {
    Waiting.until(
        "the batch runs",
        () -> nodes.stream().anyMatch(BusyShutdownIT::hosts),
        () -> nodes.stream().map(RunningProgram::output).toList());
    return nodes.stream().filter(BusyShutdownIT::hosts).findAny().orElseThrow();
  }

  private static boolean hosts(RunningProgram node) {
    return steps(node).count() >= 20;
  }

  private static LongStream steps(RunningProgram node) {
    return node.output()
        .lines()
        .filter(line -> line.startsWith(BusyNode.STEP))
        .mapToLong(line -> Long.parseLong(line.substring(BusyNode.STEP.length())));
  }

  private RunningProgram start(int node, Batch batch) {
    String config =
        """
        pekko.actor.provider = cluster
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %4$d }
        pekko.cluster.seed-nodes = ["pekko://busy@127.0.0.1:%1$d"]
        pekko-raft.node {
          id = n%5$d
          data-dir = "%6$s/n%5$d"
          members = [
            { id = n0, host = "127.0.0.1", port = %1$d }
            { id = n1, host = "127.0.0.1", port = %2$d }
            { id = n2, host = "127.0.0.1", port = %3$d }
          ]
        }
        """
            .formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(node), node, temp);
    return Program.java(BusyNode.class, "-XX:TieredStopAtLevel=1", "-Xmx256m")
        .with(batch, GatedSystems.INCLUDE + config)
        .start();
  }
}
