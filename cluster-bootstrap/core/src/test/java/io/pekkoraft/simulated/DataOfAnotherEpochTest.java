package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.MEMBERS;
import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The node a is restored or recovered, while b and c keep the data of the old group. One side then
 * cannot read its data, and must not give it up for that of the other side.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class DataOfAnotherEpochTest {
  private static final List<String> OLD = List.of("b", "c");

  private final Tallies tallies = new Tallies();
  private final ApplicationCluster cluster = tallies.cluster;
  private final Path files;
  private final Backup backup;

  /** Leaves all members stopped, with two writes, of which the backup has the first. */
  DataOfAnotherEpochTest(@TempDir Path files) {
    this.files = files;
    cluster.crash("d");
    add("a");
    backup = new Backup(cluster, "a", tallies.member("a"), files);
    add("a");
    MEMBERS.forEach(cluster::crash);
  }

  @AfterEach
  void stop() {
    tallies.close();
  }

  @Test
  void old_members_that_cannot_read_their_logs_keep_them_beside_a_restored_group() {
    backup.restoreAt("a");
    cluster.start("a");
    add("a");

    OLD.forEach(this::startUnreadable);
    cluster.elapse(PATIENCE);

    OLD.forEach(this::assertNothingIsSetAside);
    assertThat(status("b").reason()).contains("restored on another node");
  }

  /** A repair of single groups keeps the incarnation of the node, so the old group lists it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_recovered_node_that_cannot_read_its_log_does_not_join_the_old_members(boolean isRepair)
      throws IOException {
    recoverAndWrite(isRepair ? Set.of("tally") : Set.of());
    OLD.forEach(cluster::start);

    startUnreadable("a");
    cluster.elapse(PATIENCE);

    assertNothingIsSetAside("a");
    disk("a").heal();
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(add("a")).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {".wal", "IDENTITY"})
  void a_recovered_node_that_has_the_only_copy_waits_for_the_operator_after_damage(String file)
      throws IOException {
    recoverAndWrite(Set.of());
    OLD.forEach(cluster::start);
    damage("a", file);

    assertThat(whyItFails("a")).contains("raft recover");
    assertNothingIsSetAside("a");
  }

  @Test
  void a_recovered_node_rejoins_after_damage_once_other_members_vote() throws IOException {
    recoverAndWrite(Set.of());
    cluster.start("a");
    for (String name : OLD) {
      disk(name).wipe();
      cluster.configure(name, Tallies.LISTED + "pekko-raft.node.join = true");
      cluster.start(name);
    }
    cluster.elapse(Duration.ofSeconds(20));
    cluster.crash("a");
    damage("a", ".wal");

    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(20));

    assertThat(add("a")).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pekko-raft.node.readmission = by-operator"})
  void a_restored_node_waits_for_as_long_as_another_node_says_that_it_has_data(String setting) {
    cluster.configure("b", Tallies.LISTED + setting);
    startUnreadable("b");
    backup.restoreWithCheckAt("a", "a");
    cluster.start("a");

    cluster.elapse(Duration.ofSeconds(150));
    assertThat(status("a").leader()).isNull();

    cluster.crash("b");
    disk("b").heal();
    cluster.elapse(Duration.ofSeconds(20));
    cluster.start("b");
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(status("a").reason()).contains("is still running on the node 'b'");
  }

  /** Leaves a stopped, with a third write that the old members lack. */
  private void recoverAndWrite(Set<String> groups) throws IOException {
    disk("a").settle();
    disk("a").copy().writeTo(files.resolve("old"));
    Path recovered = Files.createDirectory(files.resolve("recovered"));
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    try (LostMajority lost =
        LostMajority.of(List.of(files.resolve("old/data")), groups, false, nowhere)) {
      lost.recoverInto(recovered.resolve("data"), new Random(1)::nextLong, Instant.EPOCH);
    }
    disk("a").putBack(Disk.Copy.readFrom(recovered));
    cluster.start("a");
    tallies.leader();
    assertThat(add("a")).isEqualTo(3);
    cluster.crash("a");
  }

  private void damage(String name, String fileEnding) throws IOException {
    Path copy = files.resolve("damaged");
    disk(name).settle();
    disk(name).copy().writeTo(copy);
    try (Stream<Path> all = Files.walk(copy)) {
      for (Path file : all.filter(it -> it.toString().endsWith(fileEnding)).toList()) {
        Files.write(file, bytes("?".repeat((int) Files.size(file))));
      }
    }
    disk(name).putBack(Disk.Copy.readFrom(copy));
  }

  /** Starts a process, and returns the error of its start, or else the reason of its member. */
  private String whyItFails(String name) {
    try {
      cluster.start(name);
    } catch (RuntimeException | AssertionError refused) {
      return refused + " " + refused.getCause();
    }
    cluster.elapse(Duration.ofSeconds(15));
    return status(name).reason();
  }

  private void startUnreadable(String name) {
    disk(name).failReads(file -> file.endsWith(".wal"));
    cluster.start(name);
  }

  private void assertNothingIsSetAside(String name) {
    assertThat(disk(name).directories("/data")).noneMatch(it -> it.startsWith("set-aside-"));
  }

  private long add(String name) {
    tallies.in(name, () -> tallies.member(name).whenReady(PATIENCE));
    return count(tallies.in(name, () -> tallies.member(name).propose(bytes("add"), PATIENCE)));
  }

  private RaftStatus status(String name) {
    return tallies.in(name, () -> tallies.member(name).status());
  }

  private Disk disk(String name) {
    return cluster.machine(name).disk();
  }
}
