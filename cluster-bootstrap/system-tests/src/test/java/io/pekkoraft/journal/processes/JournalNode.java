package io.pekkoraft.journal.processes;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.journal.processes.HistoryChecker.Seen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Starts and kills the processes of one node, and passes their reports to the {@link
 * HistoryChecker}. The lock of the {@link Board} guards the checker and all fields that are filled
 * from reports.
 */
final class JournalNode {
  static final List<String> MEMBERS = List.of("a", "b", "c");
  static final List<String> ALL = List.of("a", "b", "c", "client");

  private static final int PARTITIONS = Integer.getInteger("raft.journal.partitions", 1);

  /**
   * With these settings, the RocksDB store is committed about every second, and a request can time
   * out during a fault.
   */
  private static final String SETTINGS =
      """
      include classpath("pekko-raft-journal.conf")
      pekko.actor.provider = remote
      pekko.log-dead-letters = off
      pekko.remote.artery.canonical.port = 2551
      pekko-raft {
        node.auto-init = on
        request-timeout = 2 s
        retained-log-bytes = 128 KiB
        snapshots.kept-log-bytes = 1 MiB
        persistence.journal.segment-size = 4 MiB
        journal.store.cache = 2 MiB
      }
      """;

  private final String id;
  private final Path directory;
  private final Namespaces network;
  private final Board board;
  private final HistoryChecker checker;
  private final Map<String, Integer> reportCounts = new TreeMap<>();

  private @Nullable ChildProcess process;
  private @Nullable Report status;
  private @Nullable Long incarnation;
  private long offset;
  private long confirmedNanos = Long.MIN_VALUE;
  private long deliveredNanos = Long.MIN_VALUE;

  JournalNode(String id, Path parent, Namespaces network, Board board, HistoryChecker checker) {
    this.id = id;
    this.directory = parent.resolve(id);
    this.network = network;
    this.board = board;
    this.checker = checker;
  }

  String id() {
    return id;
  }

  boolean isMember() {
    return MEMBERS.contains(id);
  }

  ImageDisk disk() {
    return new ImageDisk(directory.resolve("image"), directory.resolve("disk"));
  }

  ChildProcess process() {
    return Objects.requireNonNull(process, "not started");
  }

  void wipe() throws IOException {
    disk().format();
    incarnation = null;
  }

  void start(long seed) throws IOException {
    Files.createDirectories(directory);
    // RocksDB would otherwise leave a copy of its library in /tmp at each kill.
    List<String> around = new ArrayList<>(List.of("env", "ROCKSDB_SHAREDLIB_DIR=" + directory));
    around.addAll(Objects.requireNonNull(network.around().get(id)));
    if (isMember()) {
      around.addAll(disk().around());
    }
    status = null;
    process =
        ChildProcess.start(
            around,
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xverify:none"),
            ChainApplication.class,
            List.of(configuration(), Long.toString(seed), Long.toString(offset)),
            directory.resolve("log"),
            report -> board.change(() -> onReport(report)));
  }

  /** Kills the process, and reads its last reports, which {@link ChildProcess#kill} would drop. */
  void kill() throws InterruptedException {
    if (process != null) {
      ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
      process.awaitEnd(Duration.ofMinutes(1));
      process = null;
    }
  }

  private String configuration() {
    List<String> lines = new ArrayList<>(List.of(SETTINGS));
    lines.add(
        "pekko-raft.journal { partitions = %d, store.write-buffers = %d MiB }"
            .formatted(PARTITIONS, 2 * PARTITIONS));
    lines.add("pekko.remote.artery.canonical.hostname = " + network.host(id));
    lines.add("pekko-raft.node.members = " + MEMBERS.stream().map(this::listed).toList());
    if (isMember()) {
      lines.add(
          "pekko-raft.node { id = %s, data-dir = \"%s/data\" }".formatted(id, disk().mountPoint()));
    }
    return String.join("\n", lines);
  }

  private String listed(String member) {
    return "{ id = %s, host = %s, port = 2551 }".formatted(member, network.host(member));
  }

  private void onReport(Report report) {
    reportCounts.merge(report.kind(), 1, Integer::sum);
    switch (report.kind()) {
      case "confirmed" -> {
        checker.stored(seen(report));
        confirmedNanos = seen(report).nanos();
      }
      case "recovered" -> checker.recovered(id, seen(report), report.number(4));
      case "delivered" -> {
        checker.delivered(query(report.text(4)), seen(report));
        deliveredNanos = seen(report).nanos();
        offset = Math.max(offset, report.number(5));
      }
      case "status" -> onStatus(report);
      case "failed" ->
          checker.violation("Node " + id + " has failed: " + String.join(" ", report.fields()));
      default -> {} // The other reports are only counted.
    }
  }

  /**
   * Checks that a member keeps its incarnation. A member that finds its disk damaged rejoins as a
   * new member, so the damage would otherwise go unnoticed.
   */
  private void onStatus(Report report) {
    status = report;
    if (votes()) {
      if (incarnation != null && incarnation != report.number(2)) {
        checker.violation(
            "Node " + id + " has rejoined as a new member, although it kept its disk");
      }
      incarnation = report.number(2);
    }
  }

  private static Seen seen(Report report) {
    return new Seen(report.text(0), report.number(1), report.text(2), report.number(3));
  }

  private String query(String name) {
    return id + "/" + name;
  }

  private boolean votes() {
    return status != null && Boolean.parseBoolean(status.text(1));
  }

  boolean leads() {
    return status != null && status.text(0).equals(RaftStatus.Role.LEADER.name());
  }

  boolean hasCommittedItsStore() {
    return status != null && status.number(3) > 0;
  }

  boolean hasWorkedSince(long nanos) {
    return confirmedNanos > nanos && deliveredNanos > nanos && (votes() || !isMember());
  }

  boolean hasReadEverything() {
    return checker.hasDeliveredAll(query(ChainApplication.AUDIT_QUERY))
        && checker.hasDeliveredAll(query(ChainApplication.RESUMED_QUERY))
        && checker.hasRecoveredAll(id);
  }

  boolean hasReported(String kind) {
    return reportCounts.containsKey(kind);
  }

  @Override
  public String toString() {
    return id + " " + reportCounts + (status == null ? "" : " " + status.fields());
  }
}
