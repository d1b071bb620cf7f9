package io.pekkoraft.server.demo;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.OpenClients;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cli.local.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs a group on this machine and reports its leader. Each node is a process with its own data
 * directory. Dead nodes are not restarted, so that the user can watch how the group reacts.
 *
 * <p>The demo is in the server's jar because the archive has {@code bin/run-cluster}.
 */
final class DemoCluster {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  /** How long to wait for a leader before reporting problems. */
  private static final Duration STARTUP_GRACE = Duration.ofSeconds(15);

  private static final String MAX_HEAP = "512m";

  private final RunClusterCommand options;
  private final Commands commands;
  private final Console console;
  private final List<ChildNode> children = new ArrayList<>();
  private final List<ChildNode> ended = new ArrayList<>();

  /**
   * The nodes that this program started, but that the group's first leader in this run did not list
   * as members.
   */
  private final List<ChildNode> outsiders = new ArrayList<>();

  private final CountDownLatch stopping = new CountDownLatch(1);
  private String lastReport = "";
  private volatile int exitCode;

  DemoCluster(RunClusterCommand options, Console console) {
    this.options = options;
    this.console = console;
    this.commands = new Commands(options.data);
  }

  /** Runs the cluster until shutdown, and returns the exit code. */
  int run() throws IOException, InterruptedException {
    Path file = options.data.resolve(ClusterFile.NAME);
    int count = options.fresh ? options.nodes : ClusterFileWriter.nodes(file, options.nodes).size();
    requireVacant(count);
    if (options.fresh) {
      DataFiles.wipe(options.data);
    }
    Files.createDirectories(options.data);
    ClusterFileWriter.write(file, options.nodes, options.port, options.httpPort);
    Map<String, NodeClient> clients = ClusterFile.read(file);
    OpenClients.keep();
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    console.say(
        "starting " + clients.size() + " nodes, with their data in " + options.data + " ...");
    for (String id : clients.keySet()) {
      synchronized (children) {
        children.add(
            ChildNode.start(
                id,
                file,
                options.data.resolve(id),
                MAX_HEAP,
                line -> console.say(" " + id + " | " + line)));
      }
    }
    if (!awaitLeader(clients)) {
      exitCode = stopping.getCount() == 0 ? 0 : 1;
      return exitCode;
    }
    explain(clients);
    return watch(file);
  }

  /**
   * Fails if a port or a data directory is in use. Must run before anything is written or deleted.
   */
  private void requireVacant(int nodes) throws IOException {
    ResourcesInUse occupied = ResourcesInUse.any(options, nodes);
    if (!occupied.what().isEmpty()) {
      throw new IOException(
          "nothing was started or deleted, because other processes use "
              + String.join(", ", occupied.what())
              + ".\n  To stop "
              + (occupied.nodes().isEmpty() ? "them" : "the nodes that run there")
              + ": "
              + occupied.remedy()
              + "\n  To start another cluster beside them:"
              + " bin/run-cluster --data DIR --port PORT --http-port PORT");
    }
  }

  /**
   * Returns true once all running members agree on a leader, and false if all nodes have exited or
   * shutdown has begun. It is normal for a node to exit if it was removed from the group and has
   * lost its data. So before it reports an exit, this method waits a limited time for a leader,
   * which can say whether the node is still a member.
   */
  private boolean awaitLeader(Map<String, NodeClient> clients) throws InterruptedException {
    long start = System.nanoTime();
    long allLivedAt = start;
    String advised = "";
    while (!pause()) {
      Survey statuses = survey(clients);
      long now = System.nanoTime();
      if (children.stream().allMatch(ChildNode::isAlive)) {
        allLivedAt = now;
      }
      boolean mayBeOutsider =
          statuses.leader().isEmpty()
              && now - allLivedAt < STARTUP_GRACE.toNanos()
              && children.stream().anyMatch(ChildNode::isAlive);
      for (ChildNode child : children) {
        boolean hasEnded = !child.isAlive() && !ended.contains(child);
        if (hasEnded && !mayBeOutsider && !statuses.isNonMember(child.id())) {
          noteEnd(child, child.describeExit());
          console.say("");
          console.say(child.id() + " " + child.describeExit() + child.why());
          console.say("The others go on. To start it again: " + commands.runNode(child.id()));
          console.say("");
        }
      }
      if (ended.containsAll(children)) {
        return false;
      }
      boolean ours =
          children.stream()
              .filter(child -> !ended.contains(child) && !statuses.isNonMember(child.id()))
              .allMatch(child -> pid(statuses, child.id()) == child.pid());
      if (ours && isAgreed(statuses, ended.stream().map(ChildNode::id).toList())) {
        children.stream().filter(child -> statuses.isNonMember(child.id())).forEach(outsiders::add);
        return true;
      }
      boolean late = now - start > STARTUP_GRACE.toNanos();
      if (late && statuses.leader().isEmpty() && !statuses.reason().isEmpty()) {
        report(statuses);
      }
      String silent =
          statuses.named().stream()
              .filter(node -> !node.answers())
              .map(node -> node.name() + " " + statuses.silence(node))
              .collect(Collectors.joining("; "));
      if (late && !silent.isEmpty() && !silent.equals(advised)) {
        advised = silent;
        console.say(silent);
      }
    }
    return false;
  }

  private static Survey survey(Map<String, NodeClient> clients) {
    return Group.of(clients, NodeClient.TIMEOUT).survey();
  }

  /** Returns the node's process id, or 0 if the node does not answer. */
  private static long pid(Survey statuses, String id) {
    return statuses.status(id).map(NodeStatus::pid).orElse(0L);
  }

  /** Returns whether all members that are not down follow the same leader. */
  private static boolean isAgreed(Survey statuses, List<String> down) {
    String leader = statuses.leader();
    return !leader.isEmpty()
        && statuses.named().stream()
            .filter(node -> !statuses.isNonMember(node.id()) && !down.contains(node.id()))
            .allMatch(node -> node.says(status -> status.leader().equals(leader)));
  }

  /**
   * Reports changes of the nodes' roles, and exits of nodes, until shutdown. The cluster's
   * configuration file is read again for each poll, because nodes may join.
   */
  private int watch(Path file) throws IOException, InterruptedException {
    while (!pause()) {
      Survey statuses = survey(ClusterFile.read(file));
      for (ChildNode child : children) {
        if (ended.contains(child)) {
          continue;
        }
        boolean removed = statuses.status(child.id()).map(NodeStatus::removed).orElse(false);
        if (!child.isAlive()) {
          noteEnd(child, child.describeExit());
          console.say("");
          console.say(child.id() + " " + child.describeExit() + ". " + whatNext(child, statuses));
        } else if (removed && outsiders.contains(child)) {
          noteEnd(child, "was removed from the group");
          child.stop();
          console.say(child.id() + " is stopped: it was removed from the group before");
        }
      }
      report(statuses);
    }
    return 0;
  }

  private void noteEnd(ChildNode child, String how) {
    ended.add(child);
    event(Map.of("event", "ended", "id", child.id(), "detail", how));
  }

  /** Prints the event as a line of JSON. Does nothing unless {@code --json} is given. */
  private void event(Map<String, Object> fields) {
    console.result(fields, List.of());
  }

  private record Row(String id, long pid, String url, String role) {}

  private static Row row(Node node, Survey statuses) {
    String role = node.status().map(NodeStatus::role).orElse("down");
    return new Row(
        node.id(),
        pid(statuses, node.id()),
        node.client().url(),
        statuses.isNonMember(node.id()) ? "no member" : role);
  }

  private String whatNext(ChildNode child, Survey statuses) {
    return statuses.isNonMember(child.id())
        ? "It is no member of the group"
        : "Start it again in another terminal: " + commands.runNode(child.id());
  }

  /** Prints a line with the leader and each node's role, if that line has changed. */
  private void report(Survey statuses) {
    String leader = statuses.leader();
    StringBuilder line =
        new StringBuilder(
            leader.isEmpty()
                ? "no leader"
                : "leader: " + leader + " (pid " + pid(statuses, leader) + ")");
    List<Row> rows = statuses.named().stream().map(node -> row(node, statuses)).toList();
    rows.forEach(row -> line.append("  ").append(row.id()).append(' ').append(row.role()));
    String reason = leader.isEmpty() ? statuses.reason() : "";
    if (!line.toString().equals(lastReport)) {
      lastReport = line.toString();
      console.say("==> " + line + (reason.isEmpty() ? "" : "  (" + reason + ")"));
      event(Map.of("event", "status", "leader", leader, "reason", reason, "nodes", rows));
    }
  }

  private void explain(Map<String, NodeClient> clients) {
    Survey statuses = survey(clients);
    String leader = statuses.leader();
    console.say("");
    List<ChildNode> members = new ArrayList<>(children);
    members.removeAll(outsiders);
    members.removeAll(ended);
    for (ChildNode child : members) {
      String url = Objects.requireNonNull(clients.get(child.id())).url();
      console.say(
          "  "
              + child.id()
              + "  pid "
              + child.pid()
              + "  "
              + url
              + "/status"
              + (child.id().equals(leader) ? "  leads" : ""));
    }
    String first =
        members.stream()
            .map(ChildNode::id)
            .filter(id -> !statuses.status(id).map(NodeStatus::witness).orElse(false))
            .map(id -> Objects.requireNonNull(clients.get(id)).url())
            .findFirst()
            .orElseThrow();
    console.say("");
    console.say("Try, in another terminal:");
    suggest("curl -X PUT --data-binary hello " + first + "/kv/greeting", "write");
    suggest("curl " + first + "/kv/greeting", "read, linearizable");
    suggest(commands.load(), "write about 30,000 keys and look for them on every node");
    suggest("kill -9 " + pid(statuses, leader), "kill the leader, while bin/load runs");
    suggest(commands.runNode(leader), "start it again");
    suggest(
        commands.joinNode(ClusterFileWriter.unused(clients.keySet())),
        "let another node join, and make it a member");
    suggest(
        commands.raft("members"),
        "list the members; see --help for add, remove, replace, transfer");
    console.say(
        "Ctrl-C stops these nodes and keeps their data. Nodes started with bin/run-node keep"
            + " running.");
    console.say("");
    report(statuses);
  }

  private void suggest(String command, String what) {
    console.say(String.format(Locale.ROOT, "  %-66s # %s", command, what));
  }

  /** Waits for one poll interval, and returns true if shutdown has begun. */
  private boolean pause() throws InterruptedException {
    return stopping.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns a note about the nodes that the user started manually. This program does not stop them.
   */
  private String stillRunningNote() {
    try {
      ResourcesInUse occupied = ResourcesInUse.data(options.data);
      return occupied.what().isEmpty()
          ? ""
          : " Nodes started with bin/run-node are still running, with their data in "
              + String.join(", ", occupied.what())
              + ". To stop them: "
              + occupied.remedy();
    } catch (IOException unknown) {
      return " Whether other nodes still run is unknown: " + unknown;
    }
  }

  /** The shutdown hook. Stops only the nodes that this program started. */
  private void stop() {
    stopping.countDown();
    List<ChildNode> started;
    synchronized (children) {
      started = List.copyOf(children);
    }
    console.say("stopping the nodes ...");
    try {
      ChildNode.stopAll(started, STOP_TIMEOUT);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    console.say("stopped." + stillRunningNote());
    event(Map.of("event", "stopped"));
    Runtime.getRuntime().halt(exitCode);
  }
}
