package io.pekkoraft.failover;

import static java.util.stream.Collectors.joining;

import io.pekkoraft.testing.ProcessSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** The {@link ChildProcess}es of a test, by node id. */
public final class ChildProcesses extends ProcessSet<String, ChildProcess> {
  public ChildProcesses() {
    super(ChildProcess::end);
  }

  /** Returns the entries of {@code pekko-raft.node.members} for nodes on the loopback interface. */
  public static String members(List<String> ids, ToIntFunction<String> port) {
    return ids.stream()
        .map(
            id -> "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(id, port.applyAsInt(id)))
        .collect(joining(", "));
  }

  /**
   * Starts a node that runs the journal. The node keeps its log output and RocksDB's native library
   * in {@code home}.
   */
  public void startJournal(
      String id, Class<?> main, String settings, Path home, Consumer<Report> reports)
      throws IOException {
    List<String> wrapper = List.of("env", "ROCKSDB_SHAREDLIB_DIR=" + home);
    List<String> options = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    put(
        id,
        ChildProcess.start(
            wrapper, options, main, List.of(settings), home.resolve("log"), reports));
  }

  public void tellAll(String line) {
    current().forEach(process -> process.tell(line));
  }

  /**
   * Removes the nodes' processes from this set, kills them at the same time, and reads their last
   * reports.
   */
  public void kill(List<String> ids, Duration patience) {
    List<ChildProcess> killed = ids.stream().map(this::remove).toList();
    killed.forEach(ChildProcess::kill);
    killed.forEach(process -> process.awaitEnd(patience));
  }
}
