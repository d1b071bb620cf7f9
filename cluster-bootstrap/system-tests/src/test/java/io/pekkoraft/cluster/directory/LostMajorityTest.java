package io.pekkoraft.cluster.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.cluster.recovery.RecoveredGroup;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.tool.LogAction;
import io.pekkoraft.persistence.tool.LogTool;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers groups from the surviving data after two of three members are permanently lost. */
@Tag("slow")
public class LostMajorityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir Path directory;

  /** The application in one process. */
  private record Shop(ActorSystem<Void> system, RaftGroup counter, RaftStructures shared) {
    static Shop start(Systems systems, String id, String more) {
      ActorSystem<Void> system =
          systems.start(id, "pekko-raft.coordination.start = at-once\n" + more);
      RaftGroup counter = PekkoRaft.get(system).start("counter", new Counter());
      Structures here = new Structures();
      RaftGroup group = PekkoRaft.get(system).start("shared", here);
      return new Shop(
          system, counter, RaftStructures.of(system, group, here, Duration.ofSeconds(2)));
    }

    /** Acquires a lock and returns its fencing token. */
    long token() {
      return shared.lock("invoices").acquire(TIMEOUT).toCompletableFuture().join().answer().token();
    }

    RaftStatus status() {
      return counter.status().toCompletableFuture().join();
    }
  }

  public static LostMajority inspectSurvivors(Path... directories) throws IOException {
    return LostMajority.of(List.of(directories), System.err);
  }

  private static void recover(Path... directories) throws IOException {
    try (LostMajority lost = inspectSurvivors(directories)) {
      lost.recoverInPlace(new Random(1)::nextLong);
    }
  }

  public static String verificationErrors(Path data) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, UTF_8);
    int code = LogTool.run(LogAction.VERIFY, data, out, out);
    return code == 0 ? "" : said.toString(UTF_8);
  }

  static Map<String, String> contents(Path data) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        contents.put(
            data.relativize(file).toString(),
            bytes.length + " " + HexFormat.of().toHexDigits(Arrays.hashCode(bytes)));
      }
    }
    return contents;
  }

  @Test
  void a_sole_survivor_is_recovered_and_new_members_join_it() throws Exception {
    String more = "pekko-raft.retained-log-bytes = 1 KiB\n"; // so that there is a snapshot
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      Shop a = Shop.start(systems, "a", more);
      Shop.start(systems, "b", more);
      Shop.start(systems, "c", more);
      for (int i = 1; i <= 100; i++) {
        assertThat(Systems.count(a.counter(), "order " + i)).isEqualTo(i);
      }
      long token = a.token();
      assertThatThrownBy(() -> inspectSurvivors(systems.data("a")))
          .hasMessageContaining("is in use")
          .isInstanceOfSatisfying(
              OperatorException.class,
              refused -> assertThat(refused.exitCode()).isEqualTo(OperatorException.REFUSED));
      List.of("c", "b", "a").forEach(systems::kill);
      Files.move(systems.data("b"), directory.resolve("lost"));
      Map<String, String> before = contents(systems.data("a"));

      recover(systems.data("a"));
      assertThat(verificationErrors(systems.data("a"))).isEmpty();
      assertThat(contents(directory.resolve("a.kept-1"))).isEqualTo(before);

      Shop again = Shop.start(systems, "a", more);
      assertThat(Systems.count(again.counter(), "order 101")).isEqualTo(101);
      assertThat(again.status().term()).isGreaterThan(RecoveredGroup.TERMS);
      assertThat(again.status().configuration().describe()).isEqualTo("a");
      assertThat(again.token()).isGreaterThan(token);

      Shop old = Shop.start(systems, "c", more);
      Systems.await("c takes no part", () -> old.status().role() == RaftStatus.Role.FAILED);
      assertThat(old.status().reason())
          .contains("'counter' was recovered without this member")
          .contains("according to 'a'", "rename its data directory", "PEKKO_RAFT_JOIN")
          .contains("may be the only copy", "stop the other group");

      Shop b = Shop.start(systems, "b", more + "pekko-raft.node.join = true\n");
      Systems.awaitVoter(again.counter(), "b");
      assertThat(Systems.count(b.counter(), "order 102")).isEqualTo(102);
    }
  }

  @Test
  void a_group_counts_as_a_journal_partition_only_if_it_has_a_store_directory() throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      PekkoRaft.get(systems.start("b", "")).start("orders-0-of-2", new Counter());
      Systems.count(
          PekkoRaft.get(systems.start("a", "")).start("orders-0-of-2", new Counter()), "first");
      List.of("a", "b").forEach(systems::kill);

      try (LostMajority lost = inspectSurvivors(systems.data("a"))) {
        assertThat(lost.describe()).noneMatch(line -> line.contains("orders-1-of-2"));
      }
      Files.createDirectory(systems.data("a").resolve("group-orders-0-of-2/store"));
      try (LostMajority lost = inspectSurvivors(systems.data("a"))) {
        assertThat(lost.describe()).anyMatch(line -> line.contains("partition 'orders-1-of-2'"));
      }
    }
  }

  @Test
  void a_joining_node_finds_a_recovered_survivor_at_its_new_address() throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      RaftGroup a = counter(systems, "a", "");
      counter(systems, "b", "");
      Systems.count(a, "order 1");
      List.of("b", "a").forEach(systems::kill);
      Files.move(systems.data("b"), directory.resolve("lost"));
      systems.move("a");
      recover(systems.data("a"));

      a = counter(systems, "a", "");
      Systems.count(a, "order 2");
      a.snapshot(TIMEOUT).toCompletableFuture().join();
      RaftGroup b = counter(systems, "b", "pekko-raft.node.join = true");
      Systems.awaitVoter(a, "b");
      assertThat(Systems.count(b, "order 3")).isEqualTo(3);
    }
  }

  private static RaftGroup counter(Systems systems, String id, String more) {
    return PekkoRaft.get(systems.start(id, more)).start("counter", new Counter());
  }

  @Test
  void nodes_and_tools_reject_a_partly_recovered_directory() throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    Path recovered = directory.resolve("recovered");
    try (LostMajority lost = inspectSurvivors(directory.resolve("a"))) {
      Files.move(directory.resolve("a/group-kv/snapshots"), directory.resolve("gone"));
      assertThatThrownBy(() -> lost.recoverInto(recovered, () -> 1))
          .hasMessageContaining("is unfinished");
    }
    assertThatThrownBy(() ->
            DataDirectory.open(
                    new DirectoryStorageProvider(), recovered, "stored", NodeId.of("a"), () -> 1)
                .close())
        .hasMessageContaining("was cut short");
    assertThatThrownBy(() -> inspectSurvivors(recovered)).hasMessageContaining("was cut short");
    assertThat(verificationErrors(recovered)).contains("was cut short");
  }

  @Test
  void a_recovery_into_a_survivors_own_directory_is_rejected_before_a_plan_is_shown()
      throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    String survivor = directory.resolve("a").toString();
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int code = Tools.recover(InputStream.nullInputStream(), said, survivor, "--into", survivor);
    assertThat(said.toString(UTF_8)).contains("is not empty").doesNotContain("delete", "plan:");
    assertThat(code).isEqualTo(2);
  }

  @Test
  void the_recovery_plan_names_the_best_survivor_and_recovery_is_refused_if_a_majority_is_intact()
      throws Exception {
    Release.V0_1_0.unpack("nodes.zip", directory);
    Path a = directory.resolve("a");
    Path b = directory.resolve("b");
    try (LostMajority lost = inspectSurvivors(b)) {
      assertThat(lost.describe())
          .contains("group 'kv', members: a, b, c")
          .anyMatch(line -> line.startsWith("  * b has entries to "))
          .anyMatch(line -> line.startsWith("  goes on from b, with all "))
          .anyMatch(line ->
              line.startsWith("  may be lost: writes that the other members have confirmed"));
    }
    assertThatThrownBy(() -> inspectSurvivors(a, b))
        .hasMessageContainingAll("no majority is lost", "older copy");
    assertThatThrownBy(() -> inspectSurvivors(a, a.resolve(".")))
        .hasMessageContaining("is named twice");
    assertThatThrownBy(() -> inspectSurvivors(directory))
        .hasMessageContaining("not a node's data directory");

    // A damaged member must rejoin as a new one, so it does not count towards a majority.
    for (String file :
        List.of(
            "IDENTITY",
            "journal/store",
            "group-kv/snapshots/snapshot-0000000000000000105-542b008ab017851b")) {
      byte[] sound = Files.readAllBytes(a.resolve(file));
      byte[] damaged = sound.clone();
      damaged[30] ^= 1;
      Files.write(a.resolve(file), damaged);
      try (LostMajority lost = inspectSurvivors(a, b)) {
        assertThat(lost.describe())
            .as(file)
            .anyMatch(line -> line.matches("  . a has entries to .* cannot take part as it is.*"));
      }
      Files.write(a.resolve(file), sound);
    }
  }
}
