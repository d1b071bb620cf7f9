package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.ProcessSet;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Runs the nodes a to d of {@code examples/carts}, with four journal partitions. It sets the
 * environment variables that the sample's {@code local.conf} reads.
 */
final class CartsMachines {
  private static final List<String> IDS = List.of("a", "b", "c", "d");

  private final int port = FreePorts.takeConsecutive(IDS.size());
  private final int httpPort = FreePorts.takeConsecutive(IDS.size());
  private final int managementPort = FreePorts.takeConsecutive(IDS.size());
  private final CartsClient management = new CartsClient(managementPort);
  private final ProcessSet<String, RunningProgram> running =
      new ProcessSet<>(RunningProgram::close);

  CartsClient client() {
    return new CartsClient(httpPort);
  }

  /** Returns a node's remoting port. */
  int port(String id) {
    return port + IDS.indexOf(id);
  }

  void start(String id, Path data, List<String> options) {
    List<String> all = new ArrayList<>(options);
    all.add("-Dpekko-raft.journal.partitions=4");
    running.put(
        id,
        CartsSample.node(List.of(), all)
            .variable("NODE_ID", id)
            .variable("DATA_DIR", data)
            .variable("PORT", port(id))
            .variable("HTTP_PORT", httpPort + IDS.indexOf(id))
            .variable("MANAGEMENT_PORT", managementPort + IDS.indexOf(id))
            .variable("MANAGEMENT_PORT_A", managementPort)
            .variable("MANAGEMENT_PORT_B", managementPort + 1)
            .variable("MANAGEMENT_PORT_C", managementPort + 2)
            .variable("PORT_A", port("a"))
            .variable("PORT_B", port("b"))
            .variable("PORT_C", port("c"))
            .start());
  }

  void awaitStarted() {
    processes().forEach(node -> node.awaitOutput("Serving carts"));
  }

  void awaitReady() {
    awaitStarted();
    Waiting.until(
        Waiting.await("all nodes are ready").pollInterval(Duration.ofMillis(500)),
        () -> numbers().stream().allMatch(n -> management.get(n, "/ready").startsWith("200")),
        this::logs);
  }

  /** Returns the indexes of the running nodes, for use with {@link CartsClient}. */
  List<Integer> numbers() {
    return running.ids().stream().map(IDS::indexOf).toList();
  }

  Collection<RunningProgram> processes() {
    return running.current();
  }

  RunningProgram process(String id) {
    return running.get(id);
  }

  void kill(String id) {
    running.end(id);
  }

  void killAll() {
    processes().forEach(RunningProgram::kill);
    running.ids().forEach(running::end);
  }

  String logs() {
    return processes().stream().map(RunningProgram::output).collect(joining("\n"));
  }
}
