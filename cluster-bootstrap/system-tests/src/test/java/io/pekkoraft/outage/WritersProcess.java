package io.pekkoraft.outage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.failover.Report;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Writes through every node at a fixed rate, without waiting for replies. It is a separate process
 * so that it can be placed in the nodes' network, and exits when standard input is closed.
 *
 * <p>Reports {@code acknowledged NODE NANOS} for each committed write. Answers each input line with
 * {@code standing LINE UP LEADER TERM}, where UP counts the nodes that have finished starting, and
 * LEADER is {@code -} unless all nodes agree.
 */
final class WritersProcess {
  private static final long EVERY_MILLIS = 100;

  /** The limit of pending writes per node: the number sent during one request timeout. */
  private static final int MAX_PENDING = 20;

  private static final Set<String> STARTING_ROLES = Set.of("forming", "recovering");

  private final List<NodeClient> nodes;
  private final AtomicIntegerArray unanswered;

  private WritersProcess(List<NodeClient> nodes) {
    this.nodes = nodes;
    this.unanswered = new AtomicIntegerArray(nodes.size());
  }

  /**
   * @param addresses each node's HTTP address, as {@code host:port}
   */
  public static void main(String[] addresses) throws IOException {
    WritersProcess process =
        new WritersProcess(List.of(addresses).stream().map(NodeClient::new).toList());
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    ScheduledFuture<?> unused =
        clock.scheduleAtFixedRate(process::writeThroughAll, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      process.reportStatus(line);
    }
    System.exit(0);
  }

  private void writeThroughAll() {
    for (int node = 0; node < nodes.size(); node++) {
      if (unanswered.get(node) < MAX_PENDING) {
        writeThrough(node);
      }
    }
  }

  private void writeThrough(int node) {
    unanswered.incrementAndGet(node);
    CompletableFuture<?> unused =
        nodes
            .get(node)
            .put("written-through-" + node, new byte[] {1})
            .whenComplete((response, lost) -> {
              unanswered.decrementAndGet(node);
              if (response != null && response.statusCode() / 100 == 2) {
                Report.say("acknowledged", node, System.nanoTime());
              }
            });
  }

  private void reportStatus(String question) {
    List<NodeStatus> statuses = new ArrayList<>();
    nodes.stream()
        .map(NodeClient::status)
        .flatMap(Optional::stream)
        .filter(status -> !STARTING_ROLES.contains(status.role()))
        .forEach(statuses::add);
    List<String> leaders = statuses.stream().map(NodeStatus::leader).distinct().toList();
    boolean one =
        statuses.size() == nodes.size() && leaders.size() == 1 && !leaders.get(0).isEmpty();
    long term = statuses.stream().mapToLong(NodeStatus::term).max().orElse(0);
    Report.say("standing", question, statuses.size(), one ? leaders.get(0) : "-", term);
  }
}
