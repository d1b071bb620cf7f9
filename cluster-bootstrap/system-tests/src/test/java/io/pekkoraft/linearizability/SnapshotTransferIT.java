package io.pekkoraft.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A new server process fetches a snapshot of 100 MB. */
@Tag("extended")
class SnapshotTransferIT {
  private static final List<String> IDS = List.of("a", "b", "c", "d");
  private static final int FOUNDERS = 3;
  private static final int NEWCOMER = 3;
  private static final int VALUES = 100;
  private static final int VALUE_BYTES = 1_000_000;
  private static final long BYTES_BEFORE_KILL = 20L * VALUE_BYTES;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Pattern LEADER = Pattern.compile(" leader ([abc])\\b");
  private static final String BEGUN = "fetches the snapshot up to ";

  /** Throttles the transfer, so that the leader can be killed before it completes. */
  private static final List<String> OPTIONS =
      List.of("-Xmx768m", "-Dpekko-raft.snapshot-bytes-per-second=12 MiB");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private static void await(String what, Path log, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(what).atMost(PATIENCE).pollInterval(POLL_INTERVAL),
        condition,
        () -> Clients.tail(log));
  }

  private static String value(int key) {
    return Integer.toString(key % 10).repeat(VALUE_BYTES);
  }

  private static void write(MemberProcesses members) throws Exception {
    String address = members.addresses().get(0);
    for (int key = 0; key < VALUES; key++) {
      KeyValueRequest put = new KeyValueRequest.Put("key-" + key, value(key));
      await(
          put.key(),
          members.log(0),
          () -> KeyValueHttp.ask(address, put, PATIENCE).reply() != null);
    }
  }

  private static int leader(MemberProcesses members) throws Exception {
    String status = members.raft(0, PATIENCE, "status");
    Matcher leader = LEADER.matcher(status);
    assertThat(leader.find()).as(status).isTrue();
    return IDS.indexOf(leader.group(1));
  }

  /** Returns the size of the newcomer's partly received snapshot. */
  private long received() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("data-" + IDS.get(NEWCOMER)))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().startsWith("temporary-received-")) {
          return Files.size(file);
        }
      }
    } catch (NoSuchFileException | UncheckedIOException notYet) {
      return 0;
    }
    return 0;
  }

  private static boolean hasLastValue(String address) throws InterruptedException {
    int key = VALUES - 1;
    KeyValueHttp.Local local = KeyValueHttp.readLocal(address, "key-" + key, PATIENCE);
    return local != null && value(key).equals(local.value());
  }

  @Test
  void a_snapshot_transfer_continues_when_the_leader_is_killed() throws Exception {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try (MemberProcesses members = new MemberProcesses(IDS, FOUNDERS, directory, null)) {
      for (int node = 0; node < FOUNDERS; node++) {
        members.start(node, OPTIONS);
      }
      String address = members.addresses().get(0);
      await("ready", members.log(0), () -> KeyValueHttp.isReady(address, PATIENCE));
      write(members);
      for (int node = 0; node < FOUNDERS; node++) {
        assertThat(members.raft(node, PATIENCE, "snapshot")).contains("has a snapshot");
      }

      Path log = members.log(NEWCOMER);
      members.start(NEWCOMER, OPTIONS);
      Future<String> added =
          executor.submit(() -> members.raft(NEWCOMER, PATIENCE, "add", IDS.get(NEWCOMER)));
      int leader = leader(members);
      await("a part of the snapshot", log, () -> received() >= BYTES_BEFORE_KILL);
      members.kill(leader);
      assertThat(received()).as("bytes received when the leader was killed").isPositive();

      assertThat(added.get()).as(Clients.tail(log)).contains("d votes");
      String newcomer = members.addresses().get(NEWCOMER);
      await("the last value", log, () -> hasLastValue(newcomer));
      assertThat(Files.readAllLines(log).stream().filter(line -> line.contains(BEGUN)))
          .as("started transfers")
          .hasSize(1);
    } finally {
      executor.shutdownNow();
    }
  }
}
